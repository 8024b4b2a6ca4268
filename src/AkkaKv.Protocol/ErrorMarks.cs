namespace AkkaKv.Protocol;

/// <summary>How a master states an <see cref="ErrorKind"/> on a channel: a minus, a carriage return and the kind precede the error.</summary>
/// <remarks>
/// No text can imitate a mark, because <see cref="ReplyWriter"/> turns line ends in an error into blanks. Mark and error still form one RESP line, so what
/// holds, counts or stores replies needs no knowledge of marks.
/// </remarks>
public sealed class ErrorMarks : IErrorClassifier
{
    private const int MarkBytes = 3;

    private ErrorMarks()
    {
    }

    /// <summary>The only instance.</summary>
    public static IErrorClassifier Classifier { get; } = new ErrorMarks();

    /// <inheritdoc/>
    public ErrorKind Classify(ref ReadOnlySpan<byte> reply)
    {
        if (reply is not [(byte)'-', (byte)'\r', byte kind, (byte)'-', ..])
        {
            return ErrorKind.None;
        }

        reply = reply[MarkBytes..];
        return (ErrorKind)kind;
    }

    internal static void Write(OutputBuffer output, ErrorKind kind) => output.Write([(byte)'-', (byte)'\r', (byte)kind]);
}
