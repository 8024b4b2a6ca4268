using System.CommandLine;
using AkkaKv.Configuration;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv check FILE…</c>: prints the effective configuration, or what is wrong with it.</summary>
internal static class ConfigurationCheckCommand
{
    /// <summary>Creates the <c>akkakv check</c> command.</summary>
    public static Command Create()
    {
        var options = new ConfigurationOptions();
        var command = new Command("check", "Validate a configuration and print the effective settings, or each error with its path and line.");
        options.AddTo(command);
        command.SetAction(parsed =>
        {
            LoadedConfiguration loaded = CheckCertificates(options.Load(parsed));
            if (ConfigurationOptions.Report(loaded, Console.Error))
            {
                Console.Error.WriteLine($"The configuration is not valid: {Plural.Of(loaded.Problems.Count, "error")}.");
                return ExitCodes.WrongConfiguration;
            }

            EffectiveConfiguration.Write(loaded.Effective, Console.Out);
            var warnings = StartupWarnings.ListWarnings(loaded);
            foreach (string doubt in warnings)
            {
                Console.Error.WriteLine($"warning: {doubt}");
            }

            Console.Error.WriteLine($"The configuration is valid{(warnings.Count > 0 ? $", with {Plural.Of(warnings.Count, "warning")}" : "")}.");
            return ExitCodes.Ok;
        });
        return command;
    }

    /// <summary>Loads the certificates as a starting node would, and adds any failure to the problems.</summary>
    public static LoadedConfiguration CheckCertificates(LoadedConfiguration loaded)
    {
        try
        {
            if (loaded.Settings is { } settings)
            {
                var tls = new TlsContext(settings.Tls);
                tls.LoadForApplications();

                // A member's router connects to its own data node, so it would answer no request.
                if (settings is { Cluster.HasRoster: true, Router.TlsLinks: true } && !tls.TrustsOwnCertificate())
                {
                    throw new TlsConfigurationException("cert-file", $"the machines would refuse {settings.Tls.CertFile}: it is not from their authority, "
                        + "or not valid now. Give a certificate for applications and browsers to akkakv start, with --tls-cert-file and --tls-key-file");
                }
            }

            return loaded;
        }
        catch (TlsConfigurationException failure)
        {
            return loaded with
            {
                Problems = [ConfigurationLoader.Describe(new($"akkakv.tls.{failure.Setting}", failure.Message), loaded.Effective)],
                Settings = null,
            };
        }
    }
}
