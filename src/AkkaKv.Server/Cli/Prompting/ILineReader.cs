namespace AkkaKv.Server.Cli.Prompting;

/// <summary>Reads the lines that the user types.</summary>
internal interface ILineReader
{
    /// <summary>Shows the prompt, and returns the next line; null at the end of the input.</summary>
    Task<byte[]?> ReadLineAsync(string label);

    /// <summary>Drops what was typed or pasted while a command ran.</summary>
    void DiscardTypedAhead();
}
