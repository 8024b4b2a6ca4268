namespace AkkaKv.Scripting.Compatibility;

/// <summary>Detects Lua libraries that use Valkey's global variable <c>server</c>, which Redis does not have.</summary>
public static class ValkeyServerGlobalDetector
{
    /// <summary>
    /// Whether a Lua function library uses Valkey's global variable <c>server</c>, not counting the portable idiom <c>redis or server</c>. False if the text is
    /// not a valid library.
    /// </summary>
    public static bool IsNeededBy(byte[] library)
    {
        int firstLineEnd = Array.IndexOf(library, (byte)'\n');
        if (firstLineEnd < 0 || library.AsSpan().IndexOf("server"u8) < 0)
        {
            return false;
        }

        ReadOnlyMemory<byte> code = library.AsMemory(firstLineEnd);
        try
        {
            return Lua51To54Translator.FindGlobals(code)
                .Any(name => code.Span[name.Start..name.End].SequenceEqual("server"u8) && !code.Span[..name.Start].EndsWith("redis or "u8));
        }
        catch (LuaSyntaxException)
        {
            return false;
        }
    }
}
