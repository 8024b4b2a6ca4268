using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// Limits the size of a JSON command's reply in proportion to the documents that it reads. Otherwise a short request could exhaust memory, through indentation
/// or through paths that select a value many times. If the limit is exceeded, the partial reply is discarded.
/// </summary>
internal ref struct JsonReplySizeLimit(JsonCommandContext request)
{
    public const long BytesBase = 32 * 1024 * 1024;
    public const int BytesPerByte = 32;

    private readonly JsonCommandContext _request = request;
    private readonly long _start = request.Reply.Output.Length;
    private long _bytesMax = BytesBase;

    private readonly long BytesLeft => _bytesMax - (_request.Reply.Output.Length - _start);

    /// <summary>
    /// Raises the reply size limit by an amount proportional to the size of another JSON document that the command reads. The limit is capped, because a
    /// request can name the same document many times.
    /// </summary>
    public void Add(KeyValueEntry entry) =>
        _bytesMax = Math.Min(_bytesMax + (_request.Context.Database.KnownJsonTextSize(entry) * BytesPerByte), JsonWriter.LengthMax);

    /// <summary>Returns the writer for the next JSON text in the reply, limited to the bytes that remain under the reply size limit.</summary>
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
    /// Whether to continue writing the JSON reply. False if the reply has exceeded its size limit. Also false if the client's replies are suppressed, because
    /// suppressed output is not counted and the limit would never stop the command.
    /// </summary>
    public readonly bool MayContinue() => !_request.Reply.Muted && (BytesLeft >= 0 || Refuse());

    /// <summary>Discards the part of the JSON reply written so far. Call it before any operation that may write an error reply.</summary>
    public readonly void DiscardPartialReply() => _request.Reply.Output.Truncate(_start);

    private readonly bool Refuse()
    {
        DiscardPartialReply();
        return _request.Fail(JsonErrors.ReplyTooLarge);
    }
}
