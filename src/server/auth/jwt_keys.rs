//! Loads JWT keys in the PEM formats that etcd accepts.
//!
//! A private key is PKCS #8, PKCS #1 or SEC 1. A public key is a SubjectPublicKeyInfo, PKCS #1 or
//! a certificate. An HMAC secret is the whole file, including any final newline.

use aws_lc_rs::signature::{
    self, EcdsaKeyPair, EcdsaSigningAlgorithm, Ed25519KeyPair, KeyPair, RsaKeyPair,
    UnparsedPublicKey,
};
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey};
use x509_parser::pem::Pem;
use x509_parser::prelude::{FromDer, SubjectPublicKeyInfo};

use super::TokenConfigError::{self, Invalid, KeyMismatch, MissingKey};

/// The keys of one signing method. Without a signing key, the server only verifies tokens.
pub(super) enum Keys {
    Common {
        algorithm: Algorithm,
        signing: Option<EncodingKey>,
        verifying: DecodingKey,
    },
    /// `jsonwebtoken` lacks ES512, so this method uses AWS-LC directly.
    Es512 {
        signing: Option<Box<EcdsaKeyPair>>,
        verifying: UnparsedPublicKey<Vec<u8>>,
    },
}

impl Keys {
    pub(super) fn load(
        method: &str,
        private: Option<&[u8]>,
        public: Option<&[u8]>,
    ) -> Result<Self, TokenConfigError> {
        let files = KeyFiles { private, public };
        let unknown_method = || {
            Invalid(format!(
                "sign-method must be EdDSA, or HS, RS, PS or ES followed by 256, 384 or 512; \
                 found {method:?}"
            ))
        };
        let (signing, verifying) = match method {
            "HS256" | "HS384" | "HS512" => {
                let secret = private.unwrap_or_default();
                let keys = EncodingKey::from_secret(secret).ok();
                let keys = keys.zip(DecodingKey::from_secret(secret).ok());
                let (signing, verifying) = keys.ok_or(MissingKey("priv-key"))?;
                (Some(signing), verifying)
            }
            "RS256" | "RS384" | "RS512" | "PS256" | "PS384" | "PS512" => files.rsa()?,
            "ES256" => files.ecdsa("P-256", 65, &signature::ECDSA_P256_SHA256_FIXED_SIGNING)?,
            "ES384" => files.ecdsa("P-384", 97, &signature::ECDSA_P384_SHA384_FIXED_SIGNING)?,
            "ES512" => return files.es512(),
            "EdDSA" => files.ed25519()?,
            _ => return Err(unknown_method()),
        };
        let algorithm = method.parse().map_err(|_| unknown_method())?;
        Ok(Self::Common { algorithm, signing, verifying })
    }
}

type CommonKeys = Result<(Option<EncodingKey>, DecodingKey), TokenConfigError>;

/// The contents of `priv-key` and `pub-key`.
struct KeyFiles<'a> {
    private: Option<&'a [u8]>,
    public: Option<&'a [u8]>,
}

impl KeyFiles<'_> {
    fn rsa(&self) -> CommonKeys {
        let is_public = |key: &[u8]| {
            let key = aws_lc_rs::rsa::PublicKey::from_der(key);
            key.is_ok_and(|key| (256..=1024).contains(&key.modulus_len()))
        };
        let (signing, public) = self.read("RSA (2048 to 8192 bits)", is_public, |pem| {
            let key = EncodingKey::from_rsa_pem(pem).ok()?;
            Some((public_of(&RsaKeyPair::from_der(key.as_bytes()).ok()?), key))
        })?;
        Ok((signing, DecodingKey::from_rsa_der(&public)))
    }

    fn ecdsa(
        &self,
        curve: &str,
        point_bytes: usize,
        algorithm: &'static EcdsaSigningAlgorithm,
    ) -> CommonKeys {
        let is_public = |key: &[u8]| key.len() == point_bytes;
        let (signing, public) = self.read(curve, is_public, |pem| {
            let pair = EcdsaKeyPair::from_private_key_der(algorithm, &private_der(pem)?).ok()?;
            Some((public_of(&pair), EncodingKey::from_ec_der(pair.to_pkcs8v1().ok()?.as_ref())))
        })?;
        Ok((signing, DecodingKey::from_ec_der(&public)))
    }

    fn es512(&self) -> Result<Keys, TokenConfigError> {
        let algorithm = &signature::ECDSA_P521_SHA512_FIXED_SIGNING;
        let is_public = |key: &[u8]| key.len() == 133;
        let (signing, public) = self.read("P-521", is_public, |pem| {
            let pair = EcdsaKeyPair::from_private_key_der(algorithm, &private_der(pem)?).ok()?;
            Some((public_of(&pair), Box::new(pair)))
        })?;
        let verifying = UnparsedPublicKey::new(&signature::ECDSA_P521_SHA512_FIXED, public);
        Ok(Keys::Es512 { signing, verifying })
    }

    fn ed25519(&self) -> CommonKeys {
        let is_public = |key: &[u8]| key.len() == signature::ED25519_PUBLIC_KEY_LEN;
        let (signing, public) = self.read("Ed25519", is_public, |pem| {
            let der = private_der(pem)?;
            let pair = Ed25519KeyPair::from_pkcs8(&der).ok()?;
            Some((public_of(&pair), EncodingKey::from_ed_der(&der)))
        })?;
        Ok((signing, DecodingKey::from_ed_der(&public)))
    }

    /// Returns the signing key, if any, and the raw public key.
    ///
    /// `parse_private` returns the matching public key and the private key, in that order.
    fn read<K>(
        &self,
        key_type: &str,
        is_public: impl Fn(&[u8]) -> bool,
        parse_private: impl Fn(&[u8]) -> Option<(Vec<u8>, K)>,
    ) -> Result<(Option<K>, Vec<u8>), TokenConfigError> {
        let expected = |what| Invalid(format!("{what} of type {key_type} in PEM format"));
        let private = self.private.map(|pem| {
            parse_private(pem).ok_or_else(|| expected("priv-key must be an unencrypted key"))
        });
        let public = self.public.map(|pem| {
            let key = raw_public_key(pem).filter(|key| is_public(key));
            key.ok_or_else(|| expected("pub-key must be a public key or certificate"))
        });
        match (private.transpose()?, public.transpose()?) {
            (Some((derived, _)), Some(public)) if derived != public => Err(KeyMismatch),
            (Some((derived, key)), _) => Ok((Some(key), derived)),
            (None, Some(public)) => Ok((None, public)),
            (None, None) => Err(MissingKey("priv-key or pub-key")),
        }
    }
}

fn public_of(pair: &impl KeyPair) -> Vec<u8> {
    pair.public_key().as_ref().to_vec()
}

fn pem_blocks(file: &[u8]) -> impl Iterator<Item = Pem> {
    let file = file.strip_prefix("\u{feff}".as_bytes()).unwrap_or(file);
    Pem::iter_from_buffer(file).map_while(Result::ok)
}

fn private_der(file: &[u8]) -> Option<Vec<u8>> {
    pem_blocks(file).find(|block| block.label.ends_with("PRIVATE KEY")).map(|block| block.contents)
}

fn raw_public_key(file: &[u8]) -> Option<Vec<u8>> {
    let bits = |info: &SubjectPublicKeyInfo<'_>| info.subject_public_key.data.to_vec();
    pem_blocks(file).find_map(|block| match block.label.as_str() {
        "PUBLIC KEY" => Some(bits(&SubjectPublicKeyInfo::from_der(&block.contents).ok()?.1)),
        "CERTIFICATE" => Some(bits(block.parse_x509().ok()?.public_key())),
        "RSA PUBLIC KEY" => Some(block.contents),
        _ => None,
    })
}
