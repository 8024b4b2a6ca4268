using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Parameters;

/// <summary>The value types that a <see cref="Setting"/> can have.</summary>
internal static class SettingTypes
{
    public static readonly SettingType<bool> YesNo = OneOf(("yes", true), ("no", false)) with
    {
        Parse = (text, ref value) =>
        {
            value = text.Equals("yes", StringComparison.OrdinalIgnoreCase);
            return value || text.Equals("no", StringComparison.OrdinalIgnoreCase) ? null : "argument must be 'yes' or 'no'";
        },
        Read = (source, path) => source.Switch(path),
        ToHocon = text => text == "yes" ? "on" : "off",
    };

    public static readonly SettingType<string> AnyText = CheckedText(_ => null);

    public static readonly SettingType<string> SecretText = AnyText with { Read = (source, path) => source.Password(path) };

    /// <summary>The setting type of a memory limit. Only the configuration accepts a percentage; CONFIG SET refuses it, as Redis does.</summary>
    public static readonly SettingType<long> MemoryLimit = Size(0) with { Read = (source, path) => source.MemoryLimit(path) };

    public static readonly SettingType<string> ZoneName =
        CheckedText(text => text.Any(char.IsControl) ? "argument must not contain control characters" : null) with
        {
            Read = (source, path) =>
            {
                string name = source.Text(path);
                if (name.Any(char.IsControl))
                {
                    source.Report(path, "expected a name without line ends or other control characters");
                }

                return name;
            },
        };

    public static readonly SettingType<string> Addresses = AnyText with { Read = (source, path) => source.Addresses(path) };

    public static readonly SettingType<int> PortNumber = Integer(0, 65535) with { Read = (source, path) => source.Port(path, allowZero: true) };

    public static readonly SettingType<ProtectedFeatureAccess> ProtectedActionChoice = OneOf(
        ("no", ProtectedFeatureAccess.No), ("yes", ProtectedFeatureAccess.Yes), ("local", ProtectedFeatureAccess.Local));

    public static readonly SettingType<int> Permissions = new(
        (text, ref value) => FilePermissions.Parse(text, out value), FilePermissions.Format, (source, path) =>
    {
        string text = source.Text(path);
        if (FilePermissions.Parse(text, out int mode) is not null)
        {
            source.Report(path, $"expected octal permissions such as 770, found '{text}'");
        }

        return mode;
    });

    public static readonly SettingType<string> SavePointList = CheckedText(SavePoints.Check) with
    {
        Read = (source, path) =>
        {
            string text = source.Text(path);
            if (SavePoints.Check(text) is not null)
            {
                source.Report(path, $"expected pairs of seconds and changes, e.g. \"3600 1 300 100\", found '{text}'");
            }

            return text;
        },
    };

    public static readonly SettingType<ClientMemoryLimit> ClientMemory =
        new((text, ref value) => ClientMemoryLimit.Parse(text, out value), limit => limit.ToString(),
            (source, path) => source.ClientMemory(path))
        { IsSize = true };

    public static readonly SettingType<KeyspaceEvents> EventLetters =
        new((text, ref value) => KeyspaceEventLetters.TryParse(text, out value) ? null : "Invalid event class character. Use 'Ag$lshzxeKEtmdnocaSTIV'.",
            KeyspaceEventLetters.Format)
        {
            IsQuoted = true,
            Redis70Error = "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.",
            ShowAsRedis8 = KeyspaceEventLetters.FormatAsRedis8,
        };

    public static readonly SettingType<double[]> Percentiles =
        new(ParsePercentiles, percentiles => string.Join(' ', percentiles.Select(percent => percent.ToString(CultureInfo.InvariantCulture))));

    /// <summary>The setting type of a probability: a number between 0 and 1, exclusive.</summary>
    public static readonly SettingType<double> Probability = new(
        (text, ref value) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out value) && value is > 0 and < 1
            ? null
            : "argument must be in the range (0, 1)",
        value => value.ToString("g", CultureInfo.InvariantCulture));

    /// <summary>
    /// The setting type of a master's address, which CONFIG shows as "host port". It is written to HOCON as host:port, unless the host contains a colon or a
    /// space; then it stays "host port".
    /// </summary>
    public static readonly SettingType<string> MasterAddress =
        AnyText with { Read = null, ToHocon = text => text.Contains(':') || text.IndexOf(' ') != text.LastIndexOf(' ') ? text : text.Replace(' ', ':') };

    public static readonly SettingType<string> NodeList = AnyText with { Read = null, ToHocon = text => text.Replace(' ', ','), IsQuoted = false };

    public static readonly SettingType<string> LogLevels = Word("debug", "verbose", "notice", "warning", "nothing") with
    {
        Read = null,
        ToHocon = text => text == "notice" ? "info" : text,
        Redis70Error = NotOneOf("debug", "verbose", "notice", "warning"),
    };

    public static readonly SettingType<EvictionPolicy> EvictionPolicies = OneOf([.. EvictionPolicy.All.Select(policy => (policy.Name, policy))]) with
    {
        Redis70Error = NotOneOf(EvictionPolicy.All.Where(policy => !policy.IsLrm).Select(policy => policy.Name)),
    };

    /// <summary>The setting type of <c>maxmemory-protected</c>. Equal rules keep their instance, so the indexes that were built for it stay.</summary>
    public static readonly SettingType<EvictionProtection> ProtectionRules = new(
        (text, ref value) =>
        {
            string? wrong = EvictionProtection.Parse(text, out EvictionProtection rules);
            value = rules.Equals(value) ? value : rules;
            return wrong;
        },
        rules => rules.ToString(),
        (source, path) =>
        {
            if (EvictionProtection.Parse(source.Text(path), out EvictionProtection rules) is { } wrong)
            {
                source.Report(path, wrong);
            }

            return rules;
        })
    {
        IsQuoted = true,
    };

    /// <summary>The setting type of <c>feeds</c>.</summary>
    public static readonly SettingType<FeedRules> FeedList = new(
        (text, ref value) => FeedRules.Parse(text, out value),
        feeds => feeds.ToString(),
        (source, path) =>
        {
            if (FeedRules.Parse(source.Text(path), out FeedRules feeds) is { } wrong)
            {
                source.Report(path, wrong);
            }

            return feeds;
        })
    {
        IsQuoted = true,
    };

    public static readonly SettingType<string> ClientAuth =
        Word("no", "yes", "optional") with { Read = Word("yes", "no", "optional").Read };

    /// <summary>The setting type of a text that is validated by a function, which returns Redis's error text or null.</summary>
    public static SettingType<string> CheckedText(Func<string, string?> check) =>
        new((text, ref value) => check(value = text), text => text, (source, path) => source.Text(path)) { IsQuoted = true };

    /// <summary>
    /// The setting type of a file name without a directory. The parameters are Redis's error texts for a value that contains a path and for an empty value.
    /// </summary>
    public static SettingType<string> FileName(string ifPath, string? ifEmpty = null) =>
        CheckedText(text => (text.Length == 0 ? ifEmpty : null) ?? (FileNameValidation.IsPlain(text) ? null : ifPath)) with
        {
            Read = (source, path) =>
            {
                string name = source.RequiredText(path, "the name of a file");
                if (name.Length > 0 && !FileNameValidation.IsPlain(name))
                {
                    source.Report(path, $"expected the name of a file, without a path, found '{name}'");
                }

                return name;
            },
        };

    public static SettingType<string> Word(params string[] words) => OneOf([.. words.Select(word => (word, word))]);

    public static SettingType<T> OneOf<T>(params (string Word, T Value)[] choices) => new(
        (text, ref value) =>
        {
            (string? word, value) = Array.Find(choices, choice => choice.Word.Equals(text, StringComparison.OrdinalIgnoreCase));
            return word is null ? NotOneOf(choices.Select(choice => choice.Word)) : null;
        },
        value => Array.Find(choices, choice => EqualityComparer<T>.Default.Equals(choice.Value, value)).Word,
        (source, path) => source.Choice(path, choices));

    /// <summary>Builds Redis's error for a setting value that is not one of the allowed words.</summary>
    public static string NotOneOf(params IEnumerable<string> words) => "argument(s) must be one of the following: " + string.Join(", ", words);

    public static SettingType<int> Integer(int min, int max = int.MaxValue) => IntegerBacked(min, max, number => (int)number, value => value);

    public static SettingType<long> Number(long min, long max = long.MaxValue) => IntegerBacked(min, max, number => number, value => value);

    /// <summary>The setting type of a size in bytes, with or without a unit. As in Redis, the empty text is 0.</summary>
    public static SettingType<long> Size(long min) => Number(min) with
    {
        Parse = (text, ref value) => MemorySize.TryParse(text.Length > 0 ? text : "0", out value)
            ? CheckRange(value, min, long.MaxValue)
            : "argument must be a memory value",
        Read = (source, path) => source.Bytes(path, min, long.MaxValue),
        IsSize = true,
    };

    public static SettingType<TimeSpan> Milliseconds(int min, int max) => Duration(TimeSpan.TicksPerMillisecond, "ms", min, max, null);

    /// <summary>
    /// The setting type of a duration that CONFIG GET and CONFIG SET express in seconds. The HOCON configuration may allow a shorter duration than the minimum
    /// of CONFIG SET.
    /// </summary>
    public static SettingType<TimeSpan> Seconds(int min, int? shortestMs = null) => Duration(TimeSpan.TicksPerSecond, "s", min, int.MaxValue, shortestMs);

    public static SettingType<TimeSpan> Minutes(int min) => Duration(TimeSpan.TicksPerMinute, "m", min, int.MaxValue, null);

    private static SettingType<TimeSpan> Duration(long unitTicks, string unit, int min, int max, int? shortestMs) =>
        IntegerBacked(min, max, number => new TimeSpan(number * unitTicks), value => value.Ticks / unitTicks) with
        {
            Read = (source, path) => source.Duration(
                path, new TimeSpan(shortestMs * TimeSpan.TicksPerMillisecond ?? min * unitTicks), new TimeSpan(max * unitTicks)),
            ToHocon = text => text + unit,
        };

    /// <summary>The setting type of a value that CONFIG represents as an integer.</summary>
    private static SettingType<T> IntegerBacked<T>(long min, long max, Func<long, T> fromNumber, Func<T, long> toNumber) => new(
        (text, ref value) =>
        {
            string? wrong = DecimalNumber.TryParse(Encoding.UTF8.GetBytes(text), out long number)
                ? CheckRange(number, min, max)
                : "argument couldn't be parsed into an integer";
            if (wrong is null)
            {
                value = fromNumber(number);
            }

            return wrong;
        },
        value => toNumber(value).ToString(CultureInfo.InvariantCulture),
        (source, path) => fromNumber(source.Whole(path, int.CreateSaturating(min), int.CreateSaturating(max))))
    {
        Limits = (min, max),
    };

    private static string? CheckRange(long number, long min, long max) =>
        number < min || number > max ? string.Create(CultureInfo.InvariantCulture, $"argument must be between {min} and {max} inclusive") : null;

    private static string? ParsePercentiles(string text, ref double[] value)
    {
        var percentiles = new List<double>();
        foreach (string word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!double.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out double percent) || double.IsNaN(percent))
            {
                return "Invalid latency-tracking-info-percentiles parameters";
            }

            if (percent is not (>= 0 and <= 100))
            {
                return "latency-tracking-info-percentiles parameters should sit between [0.0,100.0]";
            }

            percentiles.Add(percent);
        }

        value = [.. percentiles];
        return null;
    }
}
