using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Json;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// Limits a reply's size in proportion to its documents. Otherwise a short request could fill the memory, by indentation or by paths that select a value many
/// times. A partial reply is discarded.
/// </summary>
internal ref struct JsonReplySizeLimit(JsonRequest request)
{
    public const long BytesBase = 32 * 1024 * 1024;
    public const int BytesPerByte = 32;

    private readonly JsonRequest _request = request;
    private readonly long _start = request.Reply.Output.Length;
    private long _bytesMax = BytesBase;

    private readonly long BytesLeft => _bytesMax - (_request.Reply.Output.Length - _start);

    /// <summary>Raises the limit for one more document. The total is capped, because a request can name a document many times.</summary>
    public void Add(Entry entry) => _bytesMax = Math.Min(_bytesMax + (_request.Context.Database.KnownJsonTextSize(entry) * BytesPerByte), JsonWriter.LengthMax);

    /// <summary>Begins writing a JSON text, which may be as long as the rest of the reply size limit allows.</summary>
    public readonly JsonWriter BeginText()
    {
        _request.Writer.Reset();
        _request.Writer.LengthLimit = (int)Math.Clamp(BytesLeft, 0, JsonWriter.LengthMax);
        return _request.Writer;
    }

    /// <summary>Writes the JSON text as a bulk string. If the text is too long, replies with an error and returns false.</summary>
    public readonly bool TryEndText()
    {
        if (_request.Writer.IsTooLong)
        {
            return Refuse();
        }

        _request.Reply.Bulk(_request.Writer.Written);
        return true;
    }

    /// <summary>
    /// Whether to continue writing. False if the limit was exceeded, or if the reply is muted, because a muted reply would never reach the limit.
    /// </summary>
    public readonly bool MayContinue() => !_request.Reply.Muted && (BytesLeft >= 0 || Refuse());

    /// <summary>Discards the partial reply before a step that may write an error.</summary>
    public readonly void DiscardPartialReply() => _request.Reply.Output.Truncate(_start);

    private readonly bool Refuse()
    {
        DiscardPartialReply();
        return _request.Fail(JsonErrors.ReplyTooLarge);
    }
}
