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

    /// <summary>The exit code of a job that a signal interrupted before it finished. Shells use the same code for Ctrl-C.</summary>
    public const int Interrupted = 130;
}
