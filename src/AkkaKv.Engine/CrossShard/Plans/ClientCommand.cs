using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A key of a command.</summary>
/// <param name="Position">Its index among the command's words.</param>
/// <param name="Name">The key.</param>
/// <param name="Shard">Its owner.</param>
/// <param name="IsWritten">Whether the command may change it.</param>
internal sealed record CommandKey(int Position, byte[] Name, string Shard, bool IsWritten);

/// <summary>One command of a client's request, with its keys and the database that is selected when it runs.</summary>
internal sealed record ClientCommand(ClientSession Session, CommandRow Row, List<byte[]> Words, List<CommandKey> Keys, int Database)
{
    /// <summary>The error reply of a queued command that its user may no longer run; null if it may.</summary>
    public byte[]? Denial { get; init; }

    public bool IsScript => Row.Has(CommandFlags.RunsScript);

    /// <summary>Whether a tentative run puts the command off, because it uses no key and no script depends on it.</summary>
    public bool RunsAfterCommit => Row.Publishes
        || (Keys.Count == 0 && !IsScript && !KeyspaceCommands.SpansShardsWhenQueued(Row) && Row.FullName != "script|load");

    public bool SpansShards => Keys.Exists(key => key.Shard != Keys[0].Shard);

    public OwnedRequestArguments Arguments => new([.. Words]);

    /// <summary>Finds the keys of a command, and their owners. The other shards get the command's real name.</summary>
    public static ClientCommand Of(ClientSession session, CommandRow row, in RequestArguments request, int database, ShardScope scope)
    {
        List<byte[]> words = request.ToList();
        ReadOnlySpan<byte> name = (row.Parent ?? row).NameBytes.Span;

        // Some errors repeat the name as the client has spelled it.
        words[0] = Ascii.EqualsIgnoreCase(words[0], name) ? words[0] : name.ToArray();
        List<(int Position, KeySpec Spec)> positions = [];
        if (row.Has(CommandFlags.SubscribedContext) || !CommandKeyExtractor.TryFind(row, request, positions, withChannels: true))
        {
            positions.Clear();
        }

        List<CommandKey> keys = positions.ConvertAll(key => new CommandKey(
            key.Position, words[key.Position], scope.OwnerOf(words[key.Position]), IsWritten: KeyCopies.MayChange(row, key.Spec)));
        return new ClientCommand(session, row, words, keys, database);
    }

    public static byte[] Word(string text) => Encoding.ASCII.GetBytes(text);

    public static byte[] Word(long number) => Word(number.ToString(CultureInfo.InvariantCulture));

    public bool Is(int index, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(Words[index], word);

    /// <summary>The command <c>name key arguments…</c> for a key's shard.</summary>
    public ShardCommand On(CommandKey key, string name, params byte[][] arguments) => new(key.Shard, [Word(name), key.Name, .. arguments], this);
}
