using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Server.RedisConf;

/// <summary>Reads configurations of Redis: a directive on each line, words split as in an inline request, <c>#</c> before comments.</summary>
internal static class RedisConfReader
{
    private const int IncludesMax = 16;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>All directives of a file, with each include replaced by the included file's directives.</summary>
    /// <exception cref="RedisConfException">A line cannot be read.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read a file.</exception>
    public static IEnumerable<RedisDirective> ReadFile(string file) => Read(SavedText.ToUtf8(File.ReadAllBytes(file)), file, before: 0, depth: 0);

    /// <summary>All directives of a text, numbered as if <paramref name="before"/> other lines preceded it.</summary>
    public static IEnumerable<RedisDirective> ReadText(byte[] text, string source, int before) => Read(SavedText.ToUtf8(text), source, before, depth: 0);

    private static IEnumerable<RedisDirective> Read(byte[] text, string source, int before, int depth)
    {
        int number = 0;
        for (int start = 0; start < text.Length;)
        {
            int end = Array.IndexOf(text, (byte)'\n', start);
            end = end < 0 ? text.Length : end;
            number++;
            if (Parse(text.AsSpan(start, end - start), $"{source}:{number}", before + number) is { } directive)
            {
                foreach (RedisDirective one in directive.Name == "include" ? Include(directive, source, depth) : [directive])
                {
                    yield return one;
                }
            }
            start = end + 1;
        }
    }

    private static RedisDirective? Parse(ReadOnlySpan<byte> line, string location, int number)
    {
        line = line.Trim(" \t\r"u8);
        if (line is [] or [(byte)'#', ..])
        {
            return null;
        }

        string text = Encoding.UTF8.GetString(line);
        if (InlineArgumentQuoting.Split(line) is not { } words)
        {
            throw new RedisConfException(location, number, text, "Unbalanced quotes in configuration line");
        }

        try
        {
            string[] decoded = [.. words.Select(word => Strict.GetString(Encoding.Latin1.GetBytes(word)))];
            return decoded.Length == 0 ? null : new RedisDirective(location, number, text, decoded[0].ToLowerInvariant(), decoded[1..]);
        }
        catch (DecoderFallbackException)
        {
            // Refuse invalid UTF-8, which would silently change a password.
            throw new RedisConfException(location, number, text, "The line is not in UTF-8: save the file in that encoding");
        }
    }

    private static IEnumerable<RedisDirective> Include(RedisDirective directive, string source, int depth)
    {
        if (depth == IncludesMax)
        {
            throw new RedisConfException(directive, "files include each other");
        }

        if (directive.Words.Count != 1)
        {
            throw new RedisConfException(directive, "Bad directive or wrong number of arguments");
        }

        return Files(directive.Words[0], source).SelectMany(file => Read(SavedText.ToUtf8(File.ReadAllBytes(file)), file, before: 0, depth + 1));
    }

    /// <summary>Resolves an include relative to the working directory, as Redis does, or else relative to the including file.</summary>
    private static IEnumerable<string> Files(string name, string source)
    {
        string beside = Path.Combine(Path.GetDirectoryName(source) ?? "", name);
        if (name.AsSpan().IndexOfAny("*?[") < 0)
        {
            return [File.Exists(name) || !File.Exists(beside) ? name : beside];
        }

        string[] found = Matching(name);
        return found.Length > 0 ? found : Matching(beside);
    }

    private static string[] Matching(string pattern)
    {
        string folder = Path.GetDirectoryName(pattern) is { Length: > 0 } given ? given : ".";
        byte[] name = Encoding.UTF8.GetBytes(Path.GetFileName(pattern));
        return !Directory.Exists(folder)
            ? []
            : [.. Directory.EnumerateFiles(folder).Where(file => GlobPattern.IsMatch(name, Encoding.UTF8.GetBytes(Path.GetFileName(file))))
                .Order(StringComparer.Ordinal)];
    }
}
