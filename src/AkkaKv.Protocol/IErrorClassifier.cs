namespace AkkaKv.Protocol;

/// <summary>Tells the kinds of the errors that a master sends on one sort of connection.</summary>
public interface IErrorClassifier
{
    /// <summary>Returns the kind of a whole reply, and leaves in <paramref name="reply"/> the bytes that a client would get.</summary>
    ErrorKind Classify(ref ReadOnlySpan<byte> reply);

    /// <summary>Parses a whole reply, and sets its <see cref="RespValue.ErrorKind"/>. Returns null if it is malformed.</summary>
    sealed RespValue? Parse(ReadOnlySpan<byte> reply)
    {
        (ErrorKind kind, int position) = (Classify(ref reply), 0);
        if (new ReplyReader { BulkLengthMax = int.MaxValue }.Read(reply, ref position, out RespValue value) != ParseStatus.Ok)
        {
            return null;
        }

        return value.IsError ? RespValue.OfError(kind, value.Bytes) : value;
    }
}
