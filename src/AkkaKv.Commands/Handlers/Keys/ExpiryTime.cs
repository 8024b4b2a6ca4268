namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>Converts the expiry arguments of commands to Unix milliseconds, with the same range checks as Redis.</summary>
public static class ExpiryTime
{
    private const long MillisecondsPerSecond = 1000;

    /// <summary>
    /// Converts the expiry argument of SET, SETEX, PSETEX or GETEX to Unix milliseconds. Returns false unless the number is positive and the result fits in 64
    /// bits; Redis then replies "invalid expire time in '…' command".
    /// </summary>
    public static bool TryConvertPositive(long number, bool inSeconds, bool absolute, long nowMs, out long expireAtMs)
    {
        expireAtMs = 0;
        if (number <= 0 || (inSeconds && number > long.MaxValue / MillisecondsPerSecond))
        {
            return false;
        }

        expireAtMs = unchecked((inSeconds ? number * MillisecondsPerSecond : number) + (absolute ? 0 : nowMs));
        return expireAtMs > 0;
    }

    /// <summary>For the EXPIRE family: negative numbers are allowed and delete the key at once. Only 64-bit overflow is refused.</summary>
    public static bool TryConvertSigned(long number, bool inSeconds, bool absolute, long nowMs, out long expireAtMs)
    {
        expireAtMs = 0;
        if (inSeconds)
        {
            if (number is > long.MaxValue / MillisecondsPerSecond or < long.MinValue / MillisecondsPerSecond)
            {
                return false;
            }

            number *= MillisecondsPerSecond;
        }

        long start = absolute ? 0 : nowMs;
        if (number > long.MaxValue - start)
        {
            return false;
        }

        expireAtMs = number + start;
        return true;
    }
}
