using System.Globalization;
using System.Text;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Cli;

/// <summary>The command line of <c>akkakv cli</c>. As in redis-cli, the options come first, and a later one overrides an earlier one.</summary>
internal sealed class CliOptions
{
    public const string Usage = """
        Usage: akkakv cli [OPTION...] [URL] [COMMAND [ARGUMENT...]]

        Runs the command. Without one, it runs the lines of standard input, or shows a prompt in a terminal.

        Connecting:
          -h HOST              The default is 127.0.0.1, or else the only address at which this machine has the port open.
          -p PORT              The default is 6379.
          -u URL               redis://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS.
          --data-dir DIRECTORY On a machine of akkakv start: take the address, the login and TLS from its directory.
          -a, --pass PASSWORD  The default is $REDISCLI_AUTH, which other users cannot see.
          --no-auth-warning    Do not warn about a password on the command line.
          --user NAME          The user to log in as.
          -n DATABASE          The number of the database.
          -2, -3               Use RESP2 or RESP3. The default is RESP2, and RESP3 with --json.
          --tls                Connect with TLS.
          --cacert FILE        Trust these authorities instead of the system's. Also --ca-file.
          --cert FILE          The client certificate. Also --cert-file.
          --key FILE           Its private key. Also --key-file.

        Output:
          --raw                Print values as they are. The default if the output is not a terminal.
          --no-raw             Print types, quotes and escapes. The default in a terminal.
          --json               Print each reply as a line of JSON.
          -e                   Stop with exit code 1 at an error reply.

        Running a command:
          -x                   Read its last argument from standard input.
          -r COUNT             Run it so many times; -1: until interrupted.
          -i SECONDS           Wait between runs, and between the steps of --scan.

        Instead of a command:
          --scan               List the keys.
          --pattern PATTERN    With --scan, only keys that match.
          --count COUNT        With --scan, the keys to examine in each step. The default is 1000.
          --pipe               Send standard input as it is, without waiting for each reply, and count the errors.
          --help               Show this text.
        """;

    private const int IntervalSecondsMax = 86_400;

    private readonly Queue<byte[]> _rest;
    private bool _silencesWarning;
    private int? _protocol;

    private CliOptions(byte[][] arguments) => _rest = new(arguments);

    /// <summary>The server, with the login and database of the options.</summary>
    public ServerAddress Address { get; private set; } = ServerAddress.Default;

    /// <summary>Whether an option has named the host.</summary>
    public bool HasHost { get; private set; }

    /// <summary>The directory of a machine; null if none is given.</summary>
    public string? DataDirectory { get; private set; }

    /// <summary>The address, if it names the data node of a machine of <c>akkakv start</c>.</summary>
    public HostPort? DataNode => HasHost && CopyPorts.MachinePortOf(Address.Endpoint.Port) == Start.StartDirectory.DataPort ? Address.Endpoint : null;

    /// <summary>The files that the TLS options name.</summary>
    public TlsSettings TlsFiles { get; private set; } = new();

    /// <summary>The version of RESP.</summary>
    public int Protocol => _protocol ?? (Format == ReplyFormat.Json ? 3 : 2);

    /// <summary>The format of replies; null: it depends on whether the output is a terminal.</summary>
    public ReplyFormat? Format { get; private set; }

    /// <summary>The command and its arguments; empty if there is none.</summary>
    public byte[][] Words { get; private set; } = [];

    /// <summary>How often the command runs; negative: without end.</summary>
    public int Repeats { get; private set; } = 1;

    public TimeSpan Interval { get; private set; }

    public bool ReadsLastWord { get; private set; }

    public bool FailsOnError { get; private set; }

    public bool Scans { get; private set; }

    /// <summary>The pattern of <c>--scan</c>; null: all keys.</summary>
    public byte[]? ScanPattern { get; private set; }

    public int ScanCount { get; private set; } = 1000;

    /// <summary>Whether <c>--pipe</c> is given.</summary>
    public bool SendsProtocol { get; private set; }

    public bool ShowsHelp { get; private set; }

    public bool WarnsOfPassword => Address.Password is not null && !_silencesWarning;

    /// <summary>Reads the arguments that follow <c>cli</c>.</summary>
    /// <exception cref="CliException">They are not valid.</exception>
    public static CliOptions Parse(byte[][] arguments)
    {
        var options = new CliOptions(arguments);
        while (options._rest.TryPeek(out var next) && (next is [(byte)'-', ..] || next.AsSpan().IndexOf("://"u8) >= 0))
        {
            options.ReadOption(next[0] == '-' ? Encoding.UTF8.GetString(options._rest.Dequeue()) : "-u");
        }

        if (options is { DataDirectory: not null, DataNode: null } && (options.HasHost || options.Address.Endpoint != ServerAddress.Default.Endpoint))
        {
            throw new CliException("--data-dir gives the address. Leave -h, -p and -u out");
        }

        options.Words = [.. options._rest];
        return ((bool[])[options.Scans, options.SendsProtocol, options.Words.Length > 0]).Count(isGiven => isGiven) > 1
            ? throw new CliException("Give only one of --scan, --pipe and a command")
            : options;
    }

    private void ReadOption(string name)
    {
        switch (name)
        {
            case "--help":
            case "-h" when _rest.Count == 0:
                ShowsHelp = true;
                break;
            case "-h":
                Address = Address with { Endpoint = Address.Endpoint with { Host = ReadHost() } };
                HasHost = true;
                break;
            case "-p":
                Address = Address with { Endpoint = Address.Endpoint with { Port = ReadPort(name) } };
                break;
            case "-u":
                ReadUrl();
                HasHost = true;
                break;
            case "-a" or "--pass":
                Address = Address with { Password = ReadText(name) };
                break;
            case "--data-dir":
                DataDirectory = ReadText(name);
                break;
            case "--no-auth-warning":
                _silencesWarning = true;
                break;
            case "--user":
                Address = Address with { User = ReadText(name) };
                break;
            case "-n":
                Address = Address with { Database = ReadNumber(name, 0, int.MaxValue) };
                break;
            case "-2" or "-3":
                _protocol = name[1] - '0';
                break;
            case "--tls":
                Address = Address with { IsTls = true };
                break;
            case "--cacert" or "--ca-file":
                TlsFiles = TlsFiles with { CaFile = ReadText(name) };
                break;
            case "--cert" or "--cert-file":
                TlsFiles = TlsFiles with { CertFile = ReadText(name) };
                break;
            case "--key" or "--key-file":
                TlsFiles = TlsFiles with { KeyFile = ReadText(name) };
                break;
            case "--raw":
                Format = ReplyFormat.Raw;
                break;
            case "--no-raw":
                Format = ReplyFormat.Readable;
                break;
            case "--json":
                Format = ReplyFormat.Json;
                break;
            case "-e":
                FailsOnError = true;
                break;
            case "-x":
                ReadsLastWord = true;
                break;
            case "-r":
                Repeats = ReadNumber(name, -1, int.MaxValue);
                break;
            case "-i":
                Interval = ReadInterval();
                break;
            case "--scan":
                Scans = true;
                break;
            case "--pattern":
                ScanPattern = ReadValue(name);
                break;
            case "--count":
                ScanCount = ReadNumber(name, 1, int.MaxValue);
                break;
            case "--pipe":
                SendsProtocol = true;
                break;
            default:
                // Leave out a value that is attached to the option, as in -aVALUE or --pass=VALUE, because it may be a password.
                var shown = name is ['-', '-', ..]
                    ? string.Concat(name.TakeWhile(letter => letter == '-' || char.IsAsciiLetter(letter)))
                    : name[..Math.Min(name.Length, 2)];
                throw new CliException($"There is no option {shown}{(shown == name ? "" : "…")}. See akkakv cli --help");
        }
    }

    private void ReadUrl()
    {
        var url = ServerAddress.TryParse(ReadText("-u"), out var parsed) ? parsed : throw new CliException($"-u needs {ServerAddress.Forms}");
        Address = new(url.Endpoint, url.IsTls || Address.IsTls, url.User ?? Address.User, url.Password ?? Address.Password, url.Database ?? Address.Database);
    }

    private string ReadHost()
    {
        var host = ReadText("-h");
        return ServerAddress.TryParse(host.Contains(':') && host[0] != '[' ? $"[{host}]" : host, out var parsed) && !host.Contains("]:")
            ? parsed.Endpoint.Host
            : throw new CliException("-h needs a host name or an IP address. Give a port with -p, and a URL with -u");
    }

    private TimeSpan ReadInterval() =>
        double.TryParse(ReadText("-i"), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
        && seconds is >= 0 and <= IntervalSecondsMax
            ? TimeSpan.FromSeconds(seconds)
            : throw new CliException($"-i needs seconds from 0 to {IntervalSecondsMax}, such as 0.5");

    private int ReadPort(string name) =>
        int.TryParse(ReadText(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var port) && CopyPorts.IsValid(port)
            ? port
            : throw new CliException($"{name} needs a whole number from 1 to {ushort.MaxValue}");

    private int ReadNumber(string name, int min, int max) =>
        int.TryParse(ReadText(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new CliException($"{name} needs a whole number from {min} to {max}");

    private string ReadText(string name) => Encoding.UTF8.GetString(ReadValue(name));

    private byte[] ReadValue(string name) => _rest.TryDequeue(out var value) ? value : throw new CliException($"{name} needs a value");
}
