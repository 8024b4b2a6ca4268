namespace AkkaKv.Search.Expressions;

/// <summary>Helpers for the time functions. Times are seconds since 1970 in UTC, in the years 1 to 9999, and names are those of the C locale.</summary>
internal static class UnixTime
{
    public static readonly string[] DayNames = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];

    public static readonly string[] MonthNames =
        ["January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November", "December"];

    public static bool TryRead(in ExpressionValue value, out DateTime time)
    {
        bool isTime = value.TryGetNumber(out double seconds) && seconds >= ToSeconds(DateTime.MinValue) && seconds <= ToSeconds(DateTime.MaxValue);
        time = isTime ? DateTime.UnixEpoch.AddTicks((long)seconds * TimeSpan.TicksPerSecond) : default;
        return isTime;
    }

    public static long ToSeconds(DateTime time) => (time.Ticks - DateTime.UnixEpoch.Ticks) / TimeSpan.TicksPerSecond;

    /// <summary>Expands a strftime shorthand, such as <c>%F</c> to <c>%Y-%m-%d</c>. Returns an empty span if the specifier is not a shorthand.</summary>
    public static ReadOnlySpan<byte> Expand(char conversion) => conversion switch
    {
        'c' => "%a %b %e %H:%M:%S %Y"u8,
        'D' or 'x' => "%m/%d/%y"u8,
        'F' => "%Y-%m-%d"u8,
        'r' => "%I:%M:%S %p"u8,
        'R' => "%H:%M"u8,
        'T' or 'X' => "%H:%M:%S"u8,
        'n' => "\n"u8,
        't' => "\t"u8,
        _ => [],
    };
}
