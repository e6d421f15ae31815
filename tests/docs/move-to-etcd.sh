ekctl put color blue > /dev/null
