using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Json;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// Keeps a reply in proportion to the documents that it is made of. Indentation, and paths that select a value many times, would otherwise let a short request
/// fill the memory. A reply that has begun is taken back.
/// </summary>
internal ref struct ReplyLimit(JsonRequest request)
{
    public const long BytesBase = 32 * 1024 * 1024;
    public const int BytesPerByte = 32;

    private readonly JsonRequest _request = request;
    private readonly long _start = request.Reply.Output.Length;
    private long _bytesMax = BytesBase;

    private readonly long BytesLeft => _bytesMax - (_request.Reply.Output.Length - _start);

    /// <summary>Allows for one more document. A request can name one many times, so there is a limit for all.</summary>
    public void Add(Entry entry) => _bytesMax = Math.Min(_bytesMax + (_request.Context.Database.KnownJsonTextSize(entry) * BytesPerByte), JsonWriter.LengthMax);

    /// <summary>Begins a text, which may take what is left.</summary>
    public readonly JsonWriter BeginText()
    {
        _request.Writer.Reset();
        _request.Writer.LengthLimit = (int)Math.Clamp(BytesLeft, 0, JsonWriter.LengthMax);
        return _request.Writer;
    }

    /// <summary>Writes the text as a bulk string. False: it is too long, and the reply is the error.</summary>
    public readonly bool TryEndText()
    {
        if (_request.Writer.IsTooLong)
        {
            return Refuse();
        }

        _request.Reply.Bulk(_request.Writer.Written);
        return true;
    }

    /// <summary>Whether more should be written: not if the reply has become the error, or if nobody reads it, so that its length would never stop the work.</summary>
    public readonly bool MayGoOn() => !_request.Reply.Muted && (BytesLeft >= 0 || Refuse());

    /// <summary>Takes back what was written before a step that may write an error.</summary>
    public readonly void TakeBack() => _request.Reply.Output.Truncate(_start);

    private readonly bool Refuse()
    {
        TakeBack();
        return _request.Fail(JsonErrors.ReplyTooLarge);
    }
}
