namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>Sample values for redis.conf directives. Every directive is given all of them, so that rejections are compared too.</summary>
internal static class SampleRedisConfValues
{
    /// <summary>Sample values that are tried with every redis.conf directive, written as they would appear in the file.</summary>
    public static readonly string[] Usual =
        ["yes", "no", "0", "1", "-1", "50", "200", "99999999999", "1mb", "10%", "abc", "\"\"", "1 2", "everysec", "allkeys-lru", "local", "notice", "ip",
            "clients", "KEA"];
}
