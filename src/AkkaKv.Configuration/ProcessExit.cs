namespace AkkaKv.Configuration;

/// <summary>How a <see cref="NodeProcess"/> has ended.</summary>
internal enum ProcessExit
{
    /// <summary>It stopped as it was asked to.</summary>
    Stopped,

    /// <summary>It stopped as it was asked to, but could not save its data.</summary>
    DataLost,

    /// <summary>It could not start, or an error ended it.</summary>
    Failed,

    /// <summary>The configuration is wrong, and nothing was started.</summary>
    WrongConfiguration,
}
