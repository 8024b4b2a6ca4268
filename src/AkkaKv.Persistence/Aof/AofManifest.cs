using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Aof;

/// <summary>
/// Lists the files of an append-only file: a base, the increments that follow it, and files to delete. It is immutable: each change creates a new manifest,
/// which takes effect when it has replaced the old one on the disk.
/// </summary>
/// <remarks>The format and its rules are Redis 7's: a line per file, <c>file NAME seq NUMBER type b|i|h</c>, lines that begin with # are remarks.</remarks>
public sealed record AofManifest
{
    /// <summary>The longest manifest line that Redis reads, including its line end.</summary>
    public const int LineMax = 1024;

    /// <summary>A manifest that lists no files.</summary>
    public static AofManifest Empty { get; } = new();

    /// <summary>The base file; null if the increments start from an empty data set.</summary>
    public AofFileInfo? Base { get; private init; }

    /// <summary>The increments in the order in which they are loaded.</summary>
    public IReadOnlyList<AofFileInfo> Increments { get; private init; } = [];

    /// <summary>Obsolete base and increment files that are to be deleted.</summary>
    public IReadOnlyList<AofFileInfo> History { get; private init; } = [];

    /// <summary>The highest sequence number ever given to a base file.</summary>
    public long LastBaseSequence { get; private init; }

    /// <summary>The highest sequence number ever given to an increment file.</summary>
    public long LastIncrementSequence { get; private init; }

    /// <summary>Whether the manifest lists neither a base nor an increment.</summary>
    public bool IsEmpty => Base is null && Increments.Count == 0;

    /// <summary>The base and increment files, in loading order.</summary>
    public IEnumerable<AofFileInfo> FilesToLoad => Base is { } first ? Increments.Prepend(first) : Increments;

    /// <summary>Returns a copy of the manifest with one more increment at the end.</summary>
    public AofManifest WithIncrement(AofFileNames names)
    {
        var sequence = LastIncrementSequence + 1;
        return this with
        {
            Increments = [.. Increments, new AofFileInfo(names.Increment(sequence), sequence, AofFileKind.Increment)],
            LastIncrementSequence = sequence,
        };
    }

    /// <summary>Returns a manifest whose new base replaces the old base and all increments but the last. The replaced files become history.</summary>
    public AofManifest WithBase(AofFileNames names) => WithBase(names, Increments.Count == 0 ? [] : [Increments[^1]]);

    /// <summary>Returns a manifest with a new base and a new increment. All existing files become history.</summary>
    public AofManifest WithBaseAndIncrement(AofFileNames names) => WithIncrement(names).WithBase(names);

    /// <summary>Returns a manifest with a new base and no increment. All existing files become history.</summary>
    public AofManifest WithBaseOnly(AofFileNames names) => WithBase(names, []);

    /// <summary>
    /// Returns the manifest to use after writing <paramref name="failed"/> has failed but may have reached the disk. Files that only the failed manifest lists
    /// are marked obsolete, and its sequence numbers are not reused.
    /// </summary>
    public AofManifest Abandoning(AofManifest failed) => this with
    {
        History = [.. History, .. failed.FilesToLoad.Except(FilesToLoad).Select(file => file with { Kind = AofFileKind.History })],
        LastBaseSequence = failed.LastBaseSequence,
        LastIncrementSequence = failed.LastIncrementSequence,
    };

    /// <summary>Returns a copy of the manifest without its obsolete (history) files.</summary>
    public AofManifest WithoutHistory() => this with { History = [] };

    /// <summary>Creates the manifest for the single append-only file of a Redis before version 7. That file keeps its name and becomes the base file.</summary>
    public static AofManifest OfSingleFile(AofFileNames names) =>
        new() { Base = new AofFileInfo(names.Single, 1, AofFileKind.Base), LastBaseSequence = 1 };

    /// <summary>Reads a manifest.</summary>
    /// <exception cref="AofFormatException">The manifest is malformed; the message names the line.</exception>
    public static AofManifest Parse(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty)
        {
            throw new AofFormatException("the manifest is empty");
        }

        Verify(text);
        AofFileInfo? found = null;
        List<AofFileInfo> increments = [], history = [];
        for (var number = 1; !text.IsEmpty; number++)
        {
            var end = text.IndexOf((byte)'\n');
            if (end < 0 || end >= LineMax - 1)
            {
                throw FormatError(number, end < 0 && text.Length < LineMax ? "it has no end" : "it is too long");
            }

            var line = text[..end];
            text = text[(end + 1)..];
            if (line is [(byte)'#', ..])
            {
                continue;
            }

            var file = ParseLine(number, line);
            switch (file.Kind)
            {
                case AofFileKind.Base when found is not null:
                    throw FormatError(number, "there is a base already");
                case AofFileKind.Base:
                    found = file;
                    break;
                case AofFileKind.Increment when increments.Count > 0 && file.Sequence <= increments[^1].Sequence:
                    throw FormatError(number, "the sequence numbers of increments must grow");
                case AofFileKind.Increment:
                    increments.Add(file);
                    break;
                default:
                    history.Add(file);
                    break;
            }
        }

        return new AofManifest
        {
            Base = found,
            Increments = increments,
            History = history,
            LastBaseSequence = found?.Sequence ?? 0,
            LastIncrementSequence = increments.Count > 0 ? increments[^1].Sequence : 0,
        };
    }

    /// <summary>Formats the manifest as text, with its lines in Redis's order.</summary>
    public string ToText()
    {
        var text = new StringBuilder();
        foreach (var file in (IEnumerable<AofFileInfo>)[.. Base is null ? [] : (AofFileInfo[])[Base], .. History, .. Increments])
        {
            text.Append(CultureInfo.InvariantCulture, $"file {Quote(file.Name)} seq {file.Sequence} type {file.Letter}\n");
        }

        return text.ToString();
    }

    /// <summary>
    /// The bytes of the manifest file: a checksum line, then the text. Without the checksum one flipped bit could turn an increment (i) into history (h), which
    /// is deleted.
    /// </summary>
    public byte[] ToBytes()
    {
        var text = Encoding.UTF8.GetBytes(ToText());
        Span<byte> line = stackalloc byte[AofChecksum.LineLengthMax];
        return [.. line[..default(AofChecksum).With(text).Write(line, offset: 0)], .. text];
    }

    private static void Verify(ReadOnlySpan<byte> text)
    {
        if (!AofChecksum.Begins(text))
        {
            return;
        }

        var start = text.IndexOf((byte)'\n') + 1;
        if (!AofChecksum.TryRead(text[..start], offset: 0, out var expected) || expected.Length > text.Length - start
            || default(AofChecksum).With(text.Slice(start, (int)expected.Length)) != expected)
        {
            throw new AofFormatException("wrong checksum of the manifest; if it was edited on purpose, remove its first line");
        }
    }

    private AofManifest WithBase(AofFileNames names, IReadOnlyList<AofFileInfo> kept)
    {
        var sequence = LastBaseSequence + 1;
        IEnumerable<AofFileInfo> old = Base is null ? [] : [Base];
        return this with
        {
            Base = new AofFileInfo(names.Base(sequence), sequence, AofFileKind.Base),
            LastBaseSequence = sequence,
            Increments = kept,
            History = [.. History, .. old.Concat(Increments.Except(kept)).Select(file => file with { Kind = AofFileKind.History })],
        };
    }

    /// <summary>Quotes a file name for a manifest line, if necessary.</summary>
    private static string Quote(string name)
    {
        if (name.Length > 0 && name.All(letter => letter is > ' ' and not ('"' or '\'' or '\\') and not (char)0x7f))
        {
            return name;
        }

        var quoted = new StringBuilder("\"");
        foreach (var letter in name)
        {
            if (letter is '"' or '\\')
            {
                quoted.Append('\\').Append(letter);
            }
            else if (letter is < ' ' or (char)0x7f)
            {
                quoted.Append(CultureInfo.InvariantCulture, $"\\x{(int)letter:x2}");
            }
            else
            {
                quoted.Append(letter);
            }
        }

        return quoted.Append('"').ToString();
    }

    private static AofFileInfo ParseLine(int number, ReadOnlySpan<byte> line)
    {
        if (InlineArgumentQuoting.Split(line) is not { Length: >= 6 } words || words.Length % 2 != 0)
        {
            throw FormatError(number, "expected 'file NAME seq NUMBER type b|i|h'");
        }

        string? name = null;
        long sequence = 0;
        char? letter = null;
        for (var index = 0; index < words.Length; index += 2)
        {
            var value = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(words[index + 1]));
            switch (words[index].ToLowerInvariant())
            {
                case "file":
                    if (value.Contains('/') || value.Contains('\\') || value.Contains('\0') || value is "." or ".."
                        || (OperatingSystem.IsWindows() && !Platform.WindowsNames.IsAllowed(value)))
                    {
                        throw FormatError(number, "a file is named without a path");
                    }

                    name = value;
                    break;
                case "seq":
                    if (!long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out sequence) || sequence == long.MaxValue)
                    {
                        throw FormatError(number, $"'{value}' is not a sequence number");
                    }

                    break;
                case "type":
                    letter = value.Length == 1 ? value[0] : '?';
                    break;
            }
        }

        if (string.IsNullOrEmpty(name) || sequence == 0 || letter is null)
        {
            throw FormatError(number, "expected 'file NAME seq NUMBER type b|i|h'");
        }

        return new AofFileInfo(name, sequence, letter switch
        {
            'b' => AofFileKind.Base,
            'i' => AofFileKind.Increment,
            'h' => AofFileKind.History,
            _ => throw FormatError(number, "unknown type of file"),
        });
    }

    private static AofFormatException FormatError(int line, string what) => new($"line {line} of the manifest: {what}");
}
