using System.Globalization;

namespace AkkaKv.Definitions.Parameters;

/// <summary>The types of the <c>ts-*</c> parameters.</summary>
internal static class TimeSeriesSettingTypes
{
    private static readonly SettingType<int> AnyChunkBytes = SettingTypes.Integer(48, 1024 * 1024);

    /// <summary>The size of a chunk, which consists of whole words.</summary>
    public static readonly SettingType<int> ChunkBytes = AnyChunkBytes with
    {
        Parse = (text, ref value) => AnyChunkBytes.Parse(text, ref value) ?? (value % 8 == 0 ? null : "argument must be a multiple of 8"),
    };

    /// <summary>A difference between values. It is shown with six decimals, as in Redis, unless that would lose digits.</summary>
    public static readonly SettingType<double> Difference = new(
        (text, ref value) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out value) && double.IsFinite(value) && value >= 0
            ? null
            : "argument must be a number that is not negative",
        value => value.ToString(Math.Round(value, 6) == value ? "F6" : "R", CultureInfo.InvariantCulture));

    /// <summary>Accepts only the empty policy. To ignore another would lose the aggregated series that the operator expects.</summary>
    public static readonly SettingType<string> NoAutomaticRules =
        SettingTypes.CheckedText(text => text.Length == 0 ? null : "AkkaKv creates no rules by itself; use TS.CREATERULE");
}
