using AkkaKv.Definitions.Table;

namespace AkkaKv.Engine;

/// <summary>The rows of the command table that the engine itself must recognise.</summary>
internal static class KnownCommands
{
    public static readonly CommandRow Exec = CommandTable.Default.Find("exec"u8)!;
    public static readonly CommandRow Multi = CommandTable.Default.Find("multi"u8)!;
    public static readonly CommandRow Ping = CommandTable.Default.Find("ping"u8)!;
    public static readonly CommandRow Routed = CommandTable.Default.Find("client"u8)!.FindSubcommand("routed"u8)!;
}
