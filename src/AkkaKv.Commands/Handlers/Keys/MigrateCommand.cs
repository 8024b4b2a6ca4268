using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>
/// MIGRATE: moves keys to another server with RESTORE. The client waits for the target. Other clients are served meanwhile, except for writes to these keys
/// (<see cref="MigratingKeys"/>).
/// </summary>
internal sealed class MigrateCommand(IServerControl server, MigratingKeys migratingKeys)
{
    public void Run(CommandContext context)
    {
        if (!MigrationRequest.TryRead(context, out MigrationRequest request))
        {
            return;
        }

        if (!context.MayWait)
        {
            context.Reply.Error("ERR MIGRATE waits for another server, so it is not possible inside a transaction or a script"u8);
            return;
        }

        var output = new OutputBuffer();
        int preliminaries = WriteAuthAndSelect(context, request, output);
        if (!TryWriteKeys(context, request, output, out List<MigratingKey> keys))
        {
            output.Clear();
            context.Reply.SimpleString("NOKEY"u8);
            return;
        }

        var migration = new RunningKeyMigration(request.Target, context.Database.Index, request.Copy, keys, output, preliminaries)
        {
            Retry = RetryForValkey(context, request, keys),
            CompactRequest = CompactRequest(context, request, keys),
        };
        if (!server.BeginMigration(migration))
        {
            output.Clear();
            context.Reply.Error(MigrationErrors.Of(MigrationFailure.Connecting));
            return;
        }

        migratingKeys.Add(migration);
        context.Block(new BlockedOnMigrateTarget(migration) { DeadlineMs = long.MaxValue });
    }

    /// <summary>Writes the commands that MIGRATE sends before the keys: AUTH, if there is a password, and SELECT. Returns how many it wrote.</summary>
    private static int WriteAuthAndSelect(CommandContext context, MigrationRequest request, OutputBuffer output)
    {
        int count = 1;
        if (request.PasswordPosition > 0)
        {
            count++;
            RequestWriter.WriteHeader(output, request.UserPosition > 0 ? 3 : 2);
            RequestWriter.WriteArgument(output, "AUTH"u8);
            if (request.UserPosition > 0)
            {
                RequestWriter.WriteArgument(output, context.Args[request.UserPosition]);
            }

            RequestWriter.WriteArgument(output, context.Args[request.PasswordPosition]);
        }

        RequestWriter.WriteHeader(output, 2);
        RequestWriter.WriteArgument(output, "SELECT"u8);
        RequestWriter.WriteArgument(output, request.TargetDatabase);
        return count;
    }

    /// <summary>Writes a RESTORE for each existing key. Returns false if no key exists.</summary>
    private static bool TryWriteKeys(CommandContext context, MigrationRequest request, OutputBuffer output, out List<MigratingKey> keys)
    {
        keys = [];
        bool any = false;
        for (int i = request.FirstKey; i < request.FirstKey + request.KeyCount; i++)
        {
            ReadOnlySpan<byte> key = context.Args[i];
            KeyValueEntry entry = context.LookupRead(key);
            if (!entry.Exists)
            {
                continue;
            }

            any = true;
            bool expires = entry.ExpireAtMs != Database.NoExpiry;
            long ttlMs = expires ? entry.ExpireAtMs - context.NowMs : 0;
            if (ttlMs < 0)
            {
                // Do not migrate an expired key. The lookup can still return one, for example when a replica runs its master's commands.
                continue;
            }

            WriteRestore(context, request, entry, DumpPayload.Create(entry, compress: true).Span, output);
            keys.Add(new MigratingKey(key.ToArray()));
        }

        return any;
    }

    private static byte[]? CompactRequest(CommandContext context, MigrationRequest request, List<MigratingKey> keys)
    {
        if (!keys.Exists(key => DumpPayload.HasTwoForms(context.Database.Find(key.Name))))
        {
            return null;
        }

        var output = new OutputBuffer();
        WriteAuthAndSelect(context, request, output);
        foreach (MigratingKey key in keys)
        {
            KeyValueEntry entry = context.Database.Find(key.Name);
            WriteRestore(context, request, entry, DumpPayload.CreateCompact(entry).Span, output);
        }

        byte[] commands = output.ToArray();
        output.Clear();
        return commands;
    }

    private static ValkeyMigrationRetry? RetryForValkey(CommandContext context, MigrationRequest request, List<MigratingKey> keys)
    {
        var output = new OutputBuffer();
        int preliminaries = WriteAuthAndSelect(context, request, output);
        List<int> replies = [];
        for (int i = 0; i < keys.Count; i++)
        {
            KeyValueEntry entry = context.Database.Find(keys[i].Name);
            if (entry.Exists && ReceiverFormatCapabilities.FeatureOf(entry) == PostRedis70ValueFeature.FieldExpiry)
            {
                WriteRestore(context, request, entry, DumpPayload.CreateHashForValkey(entry).Span, output);
                replies.Add(preliminaries + i);
            }
        }

        ValkeyMigrationRetry? retry = replies.Count > 0 ? new ValkeyMigrationRetry(output.ToArray(), replies) : null;
        output.Clear();
        return retry;
    }

    private static void WriteRestore(CommandContext context, MigrationRequest request, KeyValueEntry entry, ReadOnlySpan<byte> payload, OutputBuffer output)
    {
        RequestWriter.WriteHeader(output, request.Replace ? 5 : 4);
        RequestWriter.WriteArgument(output, "RESTORE"u8);
        RequestWriter.WriteArgument(output, entry.Key);
        RequestWriter.WriteArgument(output, entry.ExpireAtMs != Database.NoExpiry ? Math.Max(entry.ExpireAtMs - context.NowMs, 1) : 0);
        RequestWriter.WriteArgument(output, payload);
        if (request.Replace)
        {
            RequestWriter.WriteArgument(output, "REPLACE"u8);
        }
    }
}
