using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Forwarding;

/// <summary>Checks the syntax of a JSON.MSET before it is split, so that no shard applies its part of a malformed request.</summary>
internal static class JsonMsetArguments
{
    private const int Width = 3;

    [field: ThreadStatic]
    private static JsonPath Path => field ??= new JsonPath();

    [field: ThreadStatic]
    private static JsonParser Parser => field ??= new JsonParser();

    /// <summary>The index of the first key-path-value triplet whose path or value cannot be parsed; -1 if there is none.</summary>
    public static int FindMalformed(in RequestArguments request)
    {
        for (int key = 1; key + 2 < request.Count; key += Width)
        {
            bool isWellFormed = Path.TryParse(request[key + 1]) && Parser.TryParse(request[key + 2], out _, out _);
            Parser.Reset();
            Path.Trim();
            if (!isWellFormed)
            {
                return key / Width;
            }
        }

        return -1;
    }
}
