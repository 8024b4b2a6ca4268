namespace AkkaKv.Server.CommandLine;

/// <summary>The exit codes of the process.</summary>
internal static class ExitCodes
{
    /// <summary>The command finished, or the process stopped on request.</summary>
    public const int Ok = 0;

    /// <summary>The process could not start, or an error stopped it.</summary>
    public const int Failed = 1;

    /// <summary>The command line or the configuration is wrong; nothing was started.</summary>
    public const int WrongConfiguration = 2;

    /// <summary>A signal has ended a job before it was done. Shells use the same number for Ctrl-C.</summary>
    public const int Interrupted = 130;
}
