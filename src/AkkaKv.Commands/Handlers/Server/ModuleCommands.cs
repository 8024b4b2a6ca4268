using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>The MODULE commands.</summary>
internal static class ModuleCommands
{
    /// <summary>Writes the module list for MODULE LIST and HELLO. Like Redis's built-in module, AkkaKv's built-in modules have no file path.</summary>
    public static void List(CommandContext context)
    {
        ReplyWriter reply = context.Reply;
        reply.Array(BuiltInModule.All.Count);
        foreach (BuiltInModule module in BuiltInModule.All)
        {
            reply.Map(4);
            reply.Field("name"u8, module.Name);
            reply.Field("ver"u8, module.Version);
            reply.Field("path"u8, ""u8);
            reply.Bulk("args"u8);
            reply.Array(0);
        }
    }

    /// <summary>
    /// Refuses a MODULE subcommand, because AkkaKv cannot load native modules. The error is the one that Redis gives when its MODULE command is disabled.
    /// </summary>
    public static void NotAllowed(CommandContext context) => context.Reply.Error(
        "ERR MODULE command not allowed. If the enable-module-command option is set to \"local\", you can run it from a local connection, "u8
        + "otherwise you need to set this option in the configuration file, and then restart the server."u8);
}
