using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Hocon;

namespace AkkaKv.Tests.Hocon;

/// <summary>Reads single values of a parsed document. The product flattens a document instead, and parses the texts itself.</summary>
internal static class HoconValueAccess
{
    /// <summary>The value at a dotted path, or null. A key that itself contains dots is quoted: <c>a."b.c"</c>.</summary>
    public static HoconValue? Find(this HoconValue root, string path) =>
        Regex.Matches(path, "\"[^\"]*\"|[^.]+").Aggregate((HoconValue?)root, (value, key) => value?.GetObject()?.GetKey(key.Value.Trim('"')));

    public static int GetInt(this HoconValue value) => int.Parse(value.GetString()!, CultureInfo.InvariantCulture);

    public static List<int> GetIntList(this HoconValue value) => [.. value.GetArray().Select(GetInt)];

    public static List<string?> GetStringList(this HoconValue value) => [.. value.GetArray().Select(item => item.GetString())];
}
