using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Writes a command's arguments for COMMAND DOCS, from which redis-cli builds its hints and client libraries their methods.</summary>
internal static class ArgumentDescription
{
    public static void Write(ReplyWriter reply, IReadOnlyList<CommandArgument> arguments)
    {
        reply.Array(arguments.Count);
        foreach (CommandArgument argument in arguments)
        {
            Write(reply, argument);
        }
    }

    private static void Write(ReplyWriter reply, CommandArgument argument)
    {
        int flags = (argument.IsOptional ? 1 : 0) + (argument.IsMultiple ? 1 : 0) + (argument.RepeatsToken ? 1 : 0);
        reply.Map(2 + (argument.KeySpec >= 0 ? 1 : 0) + (argument.Token is null ? 0 : 1) + (argument.Since.Length > 0 ? 1 : 0)
            + (argument.DeprecatedSince.Length > 0 ? 1 : 0) + (flags > 0 ? 1 : 0) + (argument.Parts.Count > 0 ? 1 : 0));
        reply.Field("name"u8, argument.Name);
        reply.Field("type"u8, argument.Type);
        if (argument.KeySpec >= 0)
        {
            reply.Field("key_spec_index"u8, argument.KeySpec);
        }

        if (argument.Token is not null)
        {
            reply.Field("token"u8, argument.Token);
        }

        if (argument.Since.Length > 0)
        {
            reply.Field("since"u8, argument.Since);
        }

        if (argument.DeprecatedSince.Length > 0)
        {
            reply.Field("deprecated_since"u8, argument.DeprecatedSince);
        }

        if (flags > 0)
        {
            WriteFlags(reply, argument, flags);
        }

        if (argument.Parts.Count > 0)
        {
            reply.Bulk("arguments"u8);
            Write(reply, argument.Parts);
        }
    }

    private static void WriteFlags(ReplyWriter reply, CommandArgument argument, int count)
    {
        reply.Bulk("flags"u8);
        reply.Set(count);
        if (argument.IsOptional)
        {
            reply.SimpleString("optional"u8);
        }

        if (argument.IsMultiple)
        {
            reply.SimpleString("multiple"u8);
        }

        if (argument.RepeatsToken)
        {
            reply.SimpleString("multiple_token"u8);
        }
    }
}
