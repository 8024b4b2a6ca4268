namespace AkkaKv.Proof.Fuzz;

/// <summary>Code under fuzzing that parses untrusted bytes.</summary>
internal interface IFuzzTarget : IDisposable
{
    /// <summary>The fuzz target's name on the command line, which is also that of its corpus folder.</summary>
    string Name { get; }

    /// <summary>Tokens of the target's input language, which mutations insert.</summary>
    IReadOnlyList<string> Words { get; }

    /// <summary>Generates a mostly well-formed input.</summary>
    byte[] Generate(Random random);

    /// <summary>
    /// Runs one input. Expected rejections of bad input are caught here. Any other exception is a defect, including a <see cref="FuzzFindingException"/> for a
    /// wrong result.
    /// </summary>
    void Run(byte[] input);
}

/// <summary>The code under test accepted the input and behaved incorrectly.</summary>
internal sealed class FuzzFindingException(string message) : Exception(message);
