using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary>The program that read standard output has ended, as <c>head</c> does.</summary>
internal sealed class OutputClosedException : Exception;

/// <summary>Standard output. Every method has written its text when it returns.</summary>
internal sealed partial class CliOutput
{
    private const short Writable = 0x04; // POLLOUT
    private const short ErrorOrHangUp = 0x08 | 0x10; // POLLERR | POLLHUP

    private readonly BufferedStream _stream = new(Console.OpenStandardOutput(), 64 * 1024);
    private readonly ReplyFormat _format;
    private readonly ReplyFormatter _formatter;

    public CliOutput(ReplyFormat format) => (_format, _formatter) = (format, new ReplyFormatter(_stream));

    /// <summary>Prints a reply in the chosen format, or, with <paramref name="isText"/>, as the server wrote it.</summary>
    public void WriteReply(RespValue reply, bool isText = false)
    {
        _formatter.Write(reply, isText ? ReplyFormat.Raw : _format);

        // The prompt would overwrite a last line that has no line end.
        if (!isText || (!Console.IsOutputRedirected && !reply.IsError && reply.Bytes is not [.., (byte)'\n']))
        {
            _stream.WriteByte((byte)'\n');
        }

        Flush();
    }

    /// <summary>Prints a message that answers no request, such as an invalidation. A script expects only replies, so only a terminal gets it.</summary>
    public void WriteUnrequested(RespValue message)
    {
        if (!Console.IsOutputRedirected)
        {
            WriteReply(message);
        }
    }

    /// <summary>Prints each key on a line.</summary>
    public void WriteKeys(IEnumerable<RespValue> keys)
    {
        foreach (var key in keys)
        {
            _formatter.Write(key, _format == ReplyFormat.Readable ? _format : ReplyFormat.Raw);
            _stream.WriteByte((byte)'\n');
        }

        Flush();
    }

    public void WriteLine(string text)
    {
        _stream.Write(Encoding.UTF8.GetBytes(text + '\n'));
        Flush();
    }

    public void ClearScreen()
    {
        Flush();
        if (!Console.IsOutputRedirected)
        {
            Console.Clear();
        }
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollEntry entry, nuint count, int timeoutMs);

    private void Flush()
    {
        // .NET ignores SIGPIPE and hides the error of the write, so "akkakv cli monitor | head" would never end.
        var entry = new PollEntry { Descriptor = 1, Wanted = Writable };
        if (!OperatingSystem.IsWindows() && Poll(ref entry, 1, 0) > 0 && (entry.Found & ErrorOrHangUp) != 0)
        {
            throw new OutputClosedException();
        }

        _stream.Flush();
    }

    /// <summary>C's <c>struct pollfd</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct PollEntry
    {
        public int Descriptor;
        public short Wanted;
        public short Found;
    }
}
