using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Scripting.Compatibility;

namespace AkkaKv.Engine.Scripts;

/// <summary>Tells from its source that a script uses no key but those in <c>KEYS</c>, whatever its data. A router pipelines it like any command then.</summary>
internal static class DeclaredKeyProof
{
    public static bool Holds(CommandTable commands, ReadOnlySpan<byte> source) =>
        ScriptCallFinder.Find(source[Shebang.Read(source).Length..])?.All(call => UsesDeclaredKeys(commands, call)) == true;

    private static bool UsesDeclaredKeys(CommandTable commands, ScriptCall call) =>
        commands.Find(Encoding.Latin1.GetBytes(call.Command)) is { HasSubcommands: false } row
        && (row.Keys.Count == 0 ? !ScriptAttempt.ChangesServer(row) : row.Keys.All(spec => Covers(spec, call.IsFromKeys)));

    private static bool Covers(KeySpec spec, IReadOnlyList<bool> isFromKeys)
    {
        if (spec is not { Begin: KeyStartAtPosition start, Find: KeyArgumentRange range })
        {
            return false;
        }

        // The last argument may be a call with several results, and so stands for all later positions.
        int first = Math.Min(start.Position, isFromKeys.Count - 1);
        return isFromKeys.Skip(first).Take(range.Last < 0 ? int.MaxValue : range.Last + 1).All(isKey => isKey);
    }
}
