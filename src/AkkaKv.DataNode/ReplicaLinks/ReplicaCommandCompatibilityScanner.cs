using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Reads the replication stream on its way to a replica of an older server version, and finds the first command that the replica would not understand. Such a
/// replica skips the command and still confirms its offset, so it must never get that command. Runs on the replica's actor; a replica that understands
/// everything has no filter.
/// </summary>
/// <remarks>
/// The filter does not delay the replication stream. It detects an unsupported command before that command's last byte is sent. Closing the connection at that
/// point is safe, because a replica never executes an incomplete command or transaction.
/// </remarks>
internal sealed class ReplicaCommandCompatibilityScanner(ReceiverFormatSupport dialect, BackLengthForms backLengths = BackLengthForms.Wide)
{
    /// <summary>The maximum number of bytes reported of a key that the replica cannot handle; a longer key is truncated.</summary>
    private const int KeyLengthMax = 1024;
    private const int PayloadIndex = 3;
    private const int LineEndLength = 2;
    private const int FooterLength = 10;

    private readonly ReplicaUnsupportedCommandDetector _detector = new(dialect);
    private readonly byte[] _name = new byte[ReplicaUnsupportedCommandDetector.WordLengthMax];
    private readonly byte[] _word = new byte[ReplicaUnsupportedCommandDetector.WordLengthMax];
    private readonly byte[] _key = new byte[KeyLengthMax];
    private readonly byte[] _head = new byte[ReceiverFormatCapabilities.PayloadHeadLength];
    private List<byte>? _libraries;
    private byte[]? _payload;
    private int _nameLength;
    private int _wordLength;
    private int _keyLength;

    // The RESP line being read: its type byte (0 until that is read), and the number in the line.
    private byte _lineKind;
    private long _number;

    // The argument being read: its position in the command, its length, and how many of its bytes, including the line end, are still to come.
    private int _index;
    private long _length;
    private long _left;

    /// <summary>
    /// The key in the first replicated command that the replica cannot understand; null if there was no such command. The replica's stream must end before that
    /// command.
    /// </summary>
    public IncompatibleKey? Incompatibility { get; private set; }

    private ReadOnlySpan<byte> Name => _name.AsSpan(0, _nameLength);

    /// <summary>
    /// Inspects the next bytes of the replication stream and returns how many of them may be sent to the replica. That is all of them, unless an unsupported
    /// command (<see cref="Incompatibility"/>) was found.
    /// </summary>
    public int Scan(ReadOnlySpan<byte> bytes)
    {
        var commandAt = 0;
        for (var at = 0; at < bytes.Length && Incompatibility is null;)
        {
            if (_left > 0)
            {
                at += ReadArgument(bytes[at..]);
                continue;
            }

            if (_lineKind == 0 && bytes[at] == '*')
            {
                commandAt = at;
            }

            ReadLine(bytes[at++]);
        }

        return Incompatibility is null ? bytes.Length : commandAt;
    }

    private void ReadLine(byte next)
    {
        if (next == '\n')
        {
            if (_lineKind == '*')
            {
                (_index, _nameLength, _keyLength) = (0, 0, 0);
            }
            else if (_lineKind == '$')
            {
                (_length, _left) = (_number, _number + LineEndLength);
            }

            (_lineKind, _number) = (0, 0);
        }
        else if (_lineKind == 0)
        {
            _lineKind = next;
        }
        else if (char.IsAsciiDigit((char)next) && _number <= int.MaxValue)
        {
            _number = (_number * 10) + (next - '0');
        }
    }

    private int ReadArgument(ReadOnlySpan<byte> bytes)
    {
        var taken = (int)Math.Min(_left, bytes.Length);
        var content = bytes[..(int)Math.Clamp(_left - LineEndLength, 0, taken)];
        if (_index == 0)
        {
            _nameLength += Keep(content, _name.AsSpan(_nameLength));
        }
        else if (_index == _detector.KeyIndex)
        {
            _keyLength += Keep(content, _key.AsSpan(_keyLength));
        }
        else if (_detector.MayBeOption(_index))
        {
            _wordLength += Keep(content, _word.AsSpan(_wordLength));
        }
        else if (_index == PayloadIndex && !content.IsEmpty && (Is("RESTORE"u8) || Is("RESTORE-ASKING"u8)))
        {
            ReadPayload(content, _length + LineEndLength - _left);
        }

        _left -= taken;
        if (_index > 1 && Is("FUNCTION"u8))
        {
            ReadLibraries(content);
        }

        if (_left == 0)
        {
            EndArgument();
        }

        return taken;
    }

    private void EndArgument()
    {
        if (_index == 0)
        {
            _detector.Begin(Name);
        }
        else if (_detector.MayBeOption(_index))
        {
            _detector.Read(_word.AsSpan(0, _wordLength));
        }

        if (_index == 1 && FeatureOfCommand() is var feature && !dialect.Supports(feature))
        {
            Stop(feature);
        }
        else if (_index >= _detector.KeyIndex && _detector.UnknownOption is { } option)
        {
            Stop(PostRedis70ValueFeature.None, $"{Encoding.ASCII.GetString(Name).ToUpperInvariant()} {option}".TrimEnd());
        }

        (_index, _wordLength) = (_index + 1, 0);
    }

    /// <summary>
    /// Checks that the replica can read a RESTORE payload, judging by the RDB type in its first bytes and the low byte of the RDB version in its footer.
    /// </summary>
    private void ReadPayload(ReadOnlySpan<byte> content, long offset)
    {
        var versionAt = _length - FooterLength - offset;
        var head = _head.AsSpan(0, (int)Math.Min(_length, _head.Length));
        var completesHead = offset < head.Length && offset + Keep(content, head[(int)offset..]) == head.Length;
        if (completesHead && !dialect.CanLoadPayload(head))
        {
            var feature = ReceiverFormatCapabilities.FeatureOfPayload(head);
            Stop(feature, dialect.Supports(feature) ? $"RESTORE with RDB type {head[0]}" : null);
        }
        else if (versionAt >= 0 && versionAt < content.Length && !dialect.ReadsVersion(content[(int)versionAt]))
        {
            Stop(PostRedis70ValueFeature.None, $"RESTORE with RDB version {content[(int)versionAt]}");
        }
        else if (PayloadBackLengths.HasListpacks(head[0]))
        {
            ReadListpacks(content, (int)offset);
        }
    }

    /// <summary>Collects a RESTORE payload, and checks the form of its listpacks. The snapshot that follows a disconnection has the replica's form.</summary>
    private void ReadListpacks(ReadOnlySpan<byte> content, int offset)
    {
        if (content.Length < _length)
        {
            content.CopyTo((_payload ??= new byte[_length]).AsSpan(offset));
            if (offset + content.Length < _length)
            {
                return;
            }

            content = _payload;
            _payload = null;
        }

        if ((PayloadBackLengths.Of(content) & ~backLengths) != BackLengthForms.None)
        {
            Stop(PostRedis70ValueFeature.BoundaryEntry);
        }
    }

    /// <summary>Collects an argument of FUNCTION LOAD or RESTORE, and checks it when it is complete.</summary>
    private void ReadLibraries(ReadOnlySpan<byte> content)
    {
        (_libraries ??= []).AddRange(content);
        if (_left > 0)
        {
            return;
        }

        byte[] argument = [.. _libraries];
        _libraries = null;
        List<byte[]> sources = [];
        if (!DumpPayload.IsIntact(argument) || !FunctionDumpPayload.TryRead(argument, sources))
        {
            sources = [argument];
        }
        else if (!dialect.ReadsVersion(argument[^FooterLength]))
        {
            Incompatibility = new IncompatibleKey([.. "functions"u8], PostRedis70ValueFeature.None)
            {
                Form = $"FUNCTION RESTORE with RDB version {argument[^FooterLength]}",
            };
        }

        if (!dialect.Supports(PostRedis70ValueFeature.ValkeyLibrary))
        {
            Incompatibility ??= IncompatibleKey.OfLibraries(sources);
        }
    }

    private PostRedis70ValueFeature FeatureOfCommand()
    {
        if (ReplicatedSearchCommands.IsCommand(Name))
        {
            return ReplicatedSearchCommands.HasKeys(Name) ? PostRedis70ValueFeature.Suggestions : PostRedis70ValueFeature.SearchIndex;
        }

        var row = CommandTable.Default.Find(Name);
        if (row?.Group == CommandGroup.Array)
        {
            return PostRedis70ValueFeature.Array;
        }

        if (row?.Module is { } module)
        {
            return module == BuiltInModule.TimeSeries ? PostRedis70ValueFeature.TimeSeries
                : module == BuiltInModule.VectorSets ? PostRedis70ValueFeature.VectorSet : PostRedis70ValueFeature.ModuleType;
        }

        if (Is("HPEXPIREAT"u8) || Is("HPERSIST"u8))
        {
            return PostRedis70ValueFeature.FieldExpiry;
        }

        return Is("XIDMPRECORD"u8) || Is("XCFGSET"u8) || Is("XNACK"u8) ? PostRedis70ValueFeature.StreamState : PostRedis70ValueFeature.None;
    }

    private bool Is(ReadOnlySpan<byte> name) => Ascii.EqualsIgnoreCase(Name, name);

    private void Stop(PostRedis70ValueFeature feature, string? form = null) =>
        Incompatibility = new IncompatibleKey(_key[.._keyLength], feature) { Form = form };

    private static int Keep(ReadOnlySpan<byte> content, Span<byte> room)
    {
        var length = Math.Min(content.Length, room.Length);
        content[..length].CopyTo(room);
        return length;
    }
}
