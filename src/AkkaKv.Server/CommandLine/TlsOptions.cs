using System.CommandLine;
using AkkaKv.Network.Tls;

namespace AkkaKv.Server.CommandLine;

/// <summary>The options of commands that connect to a port with TLS.</summary>
internal sealed class TlsOptions
{
    private readonly string _prefix;
    private readonly Option<string?> _caFile;
    private readonly Option<string?> _certFile;
    private readonly Option<string?> _keyFile;

    /// <summary>Adds the TLS options to a command and its subcommands.</summary>
    /// <param name="command">The command that gets the TLS options.</param>
    /// <param name="prefix">The start of each option's name.</param>
    public TlsOptions(Command command, string prefix = "--")
    {
        _prefix = prefix;
        _caFile = File($"{prefix}ca-file", "Connect with TLS, and trust the authorities in this file.");
        _certFile = File($"{prefix}cert-file", "The client certificate.");
        _keyFile = File($"{prefix}key-file", "The client certificate's private key.");
        foreach (Option option in (Option[])[_caFile, _certFile, _keyFile])
        {
            command.Add(option);
        }
    }

    /// <summary>Loads the files of a tool's connections. Returns null, for no TLS, unless the address asks for TLS or the files name authorities.</summary>
    /// <exception cref="TlsConfigurationException">A file is unusable.</exception>
    public static TlsContext? CreateContext(TlsSettings files, bool isTls) => files.HasAuthorities ? new TlsContext(files)
        // Anybody can get a certificate from a public authority, so only the name in it identifies the server.
        : isTls ? new TlsContext(files with { TrustsSystemAuthorities = true, VerifyNames = true, AuthClients = TlsClientAuth.No })
        : null;

    /// <summary>Loads the certificate files; the context is null without TLS. Returns false if a file is unusable, after printing why.</summary>
    public bool TryLoad(ParseResult parsed, ServerAddress address, out TlsContext? tls)
    {
        if (Load(parsed, address, out tls) is not { } problem)
        {
            return true;
        }

        Console.Error.WriteLine(problem);
        return false;
    }

    /// <summary>Like <see cref="TryLoad"/>, but returns the problem, or null, instead of printing it.</summary>
    public string? Load(ParseResult parsed, ServerAddress address, out TlsContext? tls)
    {
        try
        {
            tls = CreateContext(ReadFiles(parsed), address.IsTls);
            return null;
        }
        catch (TlsConfigurationException failure)
        {
            tls = null;
            return $"{_prefix}{failure.Setting}: {failure.Message}";
        }
    }

    /// <summary>The files that the command line names.</summary>
    public TlsSettings ReadFiles(ParseResult parsed) => new()
    {
        CaFile = parsed.GetValue(_caFile) ?? "",
        CertFile = parsed.GetValue(_certFile) ?? "",
        KeyFile = parsed.GetValue(_keyFile) ?? "",
    };

    /// <summary>Whether the command line names a certificate or key file.</summary>
    public bool HasCertificate(ParseResult parsed) => (parsed.GetValue(_certFile) ?? parsed.GetValue(_keyFile)) is not null;

    private static Option<string?> File(string name, string description) => new(name) { Description = description, HelpName = "file", Recursive = true };
}
