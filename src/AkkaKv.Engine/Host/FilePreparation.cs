namespace AkkaKv.Engine.Host;

/// <summary>What must be done on the disk before a command can run.</summary>
public enum FilePreparationKind
{
    /// <summary>Reads the ACL file, one character per byte.</summary>
    ReadAclFile,

    /// <summary>Checks that a directory exists.</summary>
    FindDirectory,

    /// <summary>Checks that an append-only file can be created.</summary>
    ProbeAof,

    /// <summary>Waits until the append-only file has the writes so far.</summary>
    FlushAof,

    /// <summary>Reads a certificate or key file.</summary>
    ReadTlsFile,

    /// <summary>Reads all files in a directory of certificates.</summary>
    ReadTlsDirectory,
}

/// <summary>A file operation on whose result a command depends. It changes nothing that would have to be undone if the command fails.</summary>
public readonly record struct FilePreparation(FilePreparationKind Kind, string Path = "");

/// <summary>The result of a <see cref="FilePreparation"/>.</summary>
/// <param name="Error">Why the command must fail; null if it may run.</param>
/// <param name="Text">The contents of a file that was read.</param>
public readonly record struct FilePreparationResult(string? Error, string Text = "")
{
    /// <summary>The contents of a directory's files by their paths; null unless a directory was read.</summary>
    public IReadOnlyDictionary<string, string>? Files { get; init; }

    /// <summary>Whether a file was a pipe, which cannot be read again.</summary>
    public bool HasPipe { get; init; }
}
