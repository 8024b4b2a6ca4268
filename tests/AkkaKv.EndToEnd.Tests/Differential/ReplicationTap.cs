using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Listens to what a real Redis propagates, as a replica that never acknowledges.</summary>
internal sealed class ReplicationTap : IDisposable
{
    private readonly RawConnection _link;

    public ReplicationTap(ReferenceRedisServer redis)
    {
        _link = redis.Connect();
        OutputBuffer handshake = new();
        DifferentialTestCommand.Of("PSYNC", "?", "-1").WriteTo(handshake);
        _link.Send(handshake.ToArray());
        string answer = Encoding.ASCII.GetString(_link.ReadLine());
        if (!answer.StartsWith("+FULLRESYNC ", StringComparison.Ordinal))
        {
            throw new InvalidOperationException("No full resynchronization: " + answer);
        }

        byte[] header;
        do
        {
            // Empty lines keep the link alive while the snapshot is made.
            header = _link.ReadLine();
        }
        while (header.Length == 0);
        _link.ReadBytes(int.Parse(header.AsSpan(1), CultureInfo.InvariantCulture));
    }

    /// <summary>
    /// Returns the commands that Redis propagated before the first command that has <paramref name="marker"/> as an argument. The master's periodic PINGs are
    /// left out.
    /// </summary>
    public List<DifferentialTestCommand> ReadUntil(string marker)
    {
        List<DifferentialTestCommand> commands = [];
        byte[] end = Encoding.ASCII.GetBytes(marker);
        while (true)
        {
            DifferentialTestCommand command = PropagatedCommands.Parse(_link.ReadReply())[0];
            if (Array.Exists(command.Arguments, argument => argument.AsSpan().SequenceEqual(end)))
            {
                // Drop a trailing SELECT, which Redis propagated only for the command that marks the end of the output.
                return commands is [.., { Name: "SELECT" }] ? commands[..^1] : commands;
            }

            if (command.Name != "PING")
            {
                commands.Add(command);
            }
        }
    }

    /// <summary>
    /// Returns every command that Redis has propagated so far. Like <see cref="ReadUntil(string)"/>, but it marks the end itself with a PUBLISH, which leaves
    /// no key behind.
    /// </summary>
    /// <param name="control">A client connection to the tapped Redis server.</param>
    /// <param name="marker">An unused pub/sub channel that marks the end of the stream.</param>
    public List<DifferentialTestCommand> ReadUntil(RawConnection control, string marker)
    {
        control.Execute([DifferentialTestCommand.Of("PUBLISH", marker, "")]);
        return ReadUntil(marker);
    }

    /// <summary>
    /// Discards everything propagated so far. The next propagated command is preceded by a SELECT, unless it is for <paramref name="database"/>.
    /// </summary>
    public void Skip(RawConnection control, int database, string marker)
    {
        control.Execute([DifferentialTestCommand.Of("SELECT", $"{database}")]);
        ReadUntil(control, marker);
    }

    public void Dispose() => _link.Dispose();
}
