using System.Text;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Scripting;

/// <summary>What a FUNCTION LOAD, DELETE, FLUSH or RESTORE asks for.</summary>
/// <param name="Sources">The libraries to load.</param>
internal sealed record LibraryChange(List<byte[]> Sources)
{
    /// <summary>Whether all libraries are deleted first.</summary>
    public bool Flushes { get; init; }

    /// <summary>Whether a library may replace one of the same name.</summary>
    public bool Replaces { get; init; }

    /// <summary>The name of a library to delete.</summary>
    public string? Deleted { get; init; }

    /// <summary>Returns null if the request is malformed: with the error reply, or without one if it has too many arguments.</summary>
    public static LibraryChange? Read(string subcommand, in RequestArguments request, out string? error)
    {
        error = null;
        List<byte[]> sources = [];
        switch (subcommand)
        {
            case "load":
                for (int i = 2; error is null && i < request.Count - 1; i++)
                {
                    error = Ascii.EqualsIgnoreCase(request[i], "REPLACE"u8) ? null : $"ERR Unknown option given: {Encoding.Latin1.GetString(request[i])}";
                }

                return error is null ? new([request[^1].ToArray()]) { Replaces = request.Count > 3 } : null;
            case "delete":
                return new([]) { Deleted = Encoding.Latin1.GetString(request[2]) };
            case "flush" when request.Count <= 3:
                error = OptionAt(request, 2) is null or "SYNC" or "ASYNC" ? null : "ERR FUNCTION FLUSH only supports SYNC|ASYNC option";
                return error is null ? new([]) { Flushes = true } : null;
            case "restore" when request.Count <= 4:
                string policy = OptionAt(request, 3) ?? "APPEND";
                error = policy is not ("FLUSH" or "APPEND" or "REPLACE") ? "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."
                    : !DumpPayload.IsIntact(request[2]) ? "ERR DUMP payload version or checksum are wrong"
                    : !FunctionDumpPayload.TryRead(request[2], sources) ? "ERR given type is not a function"
                    : null;
                return error is null ? new(sources) { Flushes = policy == "FLUSH", Replaces = policy == "REPLACE" } : null;
            default:
                return null;
        }
    }

    private static string? OptionAt(in RequestArguments request, int position) =>
        position < request.Count ? Encoding.Latin1.GetString(request[position]).ToUpperInvariant() : null;
}
