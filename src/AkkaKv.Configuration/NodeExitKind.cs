namespace AkkaKv.Configuration;

/// <summary>How a <see cref="NodeProcess"/> has ended.</summary>
internal enum NodeExitKind
{
    /// <summary>The node stopped on request.</summary>
    Stopped,

    /// <summary>The node stopped on request, but could not save its data.</summary>
    DataLost,

    /// <summary>The node could not start, or an error ended it.</summary>
    Failed,

    /// <summary>The configuration is wrong, and nothing was started.</summary>
    WrongConfiguration,
}
