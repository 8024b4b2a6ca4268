using System.CommandLine;
using AkkaKv.Network.Tls;

namespace AkkaKv.Server.CommandLine;

/// <summary>The options of commands that connect to a port with TLS.</summary>
internal sealed class TlsOptions
{
    private readonly Option<string?> _caFile = File("--ca-file", "With TLS: who may have signed the certificate of the port.");
    private readonly Option<string?> _certFile = File("--cert-file", "The certificate to show.");
    private readonly Option<string?> _keyFile = File("--key-file", "Its key.");

    /// <summary>Adds them to a command and those below it.</summary>
    public TlsOptions(Command command)
    {
        foreach (Option option in (Option[])[_caFile, _certFile, _keyFile])
            command.Add(option);
    }

    /// <summary>Loads the files; null: no TLS is asked for. False if one cannot be used, which has been said then.</summary>
    public bool TryLoad(ParseResult parsed, out TlsContext? tls)
    {
        var files = new TlsSettings { CaFile = parsed.GetValue(_caFile) ?? "", CertFile = parsed.GetValue(_certFile) ?? "", KeyFile = parsed.GetValue(_keyFile) ?? "" };
        try
        {
            tls = files.TrustsSomebody ? new TlsContext(files) : null;
            return true;
        }
        catch (TlsFailure failure)
        {
            Console.Error.WriteLine($"--{failure.Setting}: {failure.Message}");
            tls = null;
            return false;
        }
    }

    private static Option<string?> File(string name, string description) => new(name) { Description = description, HelpName = "file", Recursive = true };
}
