using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// A transaction on one target shard: MULTI, some commands, a SET of the job's marker key, and EXEC. The connection sends WATCH for that key before the
/// transaction, and again afterwards.
/// </summary>
internal sealed class ShardTransaction
{
    private readonly OutputBuffer _requests = new();
    private readonly ReplyScanner _scanner = new();
    private int _database;

    public ShardTransaction() => RequestWriter.Write(_requests, "MULTI");

    /// <summary>The number of commands added to the transaction so far, which is also the index that the next command will get.</summary>
    public int Count { get; private set; }

    /// <summary>Describes the transaction's command at a given index, for error messages.</summary>
    public Func<int, string> Describe { get; init; } = _ => "a transaction";

    /// <summary>Called for each command that has failed inside EXEC. Null: such an error is thrown.</summary>
    public Action<int, string>? OnError { get; init; }

    /// <summary>Called once if the target has applied the transaction. If the connection breaks, that may only become known after reconnecting.</summary>
    public Action? OnApplied { get; init; }

    /// <summary>At a standby: the shard's slots have the step's commands before this number once the transaction is applied.</summary>
    public long StepCommands { get; init; }

    /// <summary>Adds a command to the transaction, and returns the buffer into which the caller must write that command.</summary>
    public OutputBuffer Next(int database)
    {
        if (_database != database)
        {
            _requests.Write("*2\r\n$6\r\nSELECT\r\n"u8);
            RequestWriter.WriteArgument(_requests, _database = database);
            Count++;
        }

        Count++;
        return _requests;
    }

    public ShardTransaction With(int database, params ReadOnlySpan<string> words)
    {
        RequestWriter.Write(Next(database), words);
        return this;
    }

    public async Task RunAsync(TargetShard shard, JobMarkerKeyState mark, string value, bool needsImportMode, CancellationToken stop)
    {
        With(0, "SET", mark.Key, value);
        RequestWriter.Write(_requests, "EXEC");
        TargetShard.WriteWatch(_requests, mark.Key);
        shard.Connection.Send(_requests);
        await shard.ReadAsync("MULTI", stop);
        await SkipRepliesAsync(shard, onError: null, stop);
        await ReadExecHeaderAsync(shard, stop);
        await SkipRepliesAsync(shard, OnError, stop);
        mark.Settle(value);
        await shard.ReadWatchAsync(value, needsImportMode, stop);
    }

    private static async Task ReadExecHeaderAsync(TargetShard shard, CancellationToken stop)
    {
        var connection = shard.Connection;
        int end;
        while ((end = connection.Input.AsSpan().IndexOf((byte)'\n')) < 0)
        {
            await connection.ReceiveAsync(stop);
        }

        if (connection.Input[0] != '*' || connection.Input[1] == '-')
        {
            await shard.ReadAsync("a transaction", stop);
            throw shard.Changed("its mark has changed");
        }

        connection.Consume(end + 1);
    }

    /// <summary>Skips one reply for each command, and parses only the errors.</summary>
    private async Task SkipRepliesAsync(TargetShard shard, Action<int, string>? onError, CancellationToken stop)
    {
        for (var index = 0; index < Count;)
        {
            if (SkipUntilError(shard, ref index))
            {
                var error = (await shard.Connection.ReadAsync(stop)).Text;
                if (onError is null)
                {
                    throw shard.Refusal(Describe(index), error);
                }

                onError(index++, error);
            }
            else if (index < Count)
            {
                await shard.Connection.ReceiveAsync(stop);
            }
        }
    }

    private bool SkipUntilError(TargetShard shard, ref int index)
    {
        ReadOnlySpan<byte> input = shard.Connection.Input;
        var (position, isError) = (0, false);
        for (; index < Count && position < input.Length; index++)
        {
            isError = !_scanner.InReply && input[position] == '-';
            var status = isError ? ParseStatus.NeedMore : _scanner.Scan(input, ref position);
            if (status == ParseStatus.Error)
            {
                throw shard.Changed("a reply is not valid RESP");
            }

            if (status != ParseStatus.Ok)
            {
                break;
            }
        }

        shard.Connection.Consume(position);
        return isError;
    }
}
