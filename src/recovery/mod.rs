//! Diagnoses and salvages damaged data.
