using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// Helper methods shared by the JSON commands. A method that returns false has already written the error reply. Disposing the struct resets the thread's JSON
/// buffers.
/// </summary>
internal readonly ref struct JsonCommandContext(CommandContext context)
{
    /// <summary>The placeholder result for a JSON path match whose value has the wrong type for the command.</summary>
    public const long NoResult = -1;

    public CommandContext Context { get; } = context;

    public JsonCommandBuffers Workspace { get; } = JsonCommandBuffers.ForCurrentThread;

    public ReplyWriter Reply => Context.Reply;

    public JsonPath Path => Workspace.Path;

    public JsonMatches Matches => Workspace.Evaluator.Matches;

    public JsonParser Parser => Workspace.Parser;

    public JsonWriter Writer => Workspace.Writer;

    public void Dispose()
    {
        // If the JSON document was edited but never marked as changed, the command ran out of memory between two edits. Tell the command engine, because this
        // server's data now differ from its replicas'.
        if (Workspace.HasEdited)
        {
            Context.SignalChanged();
        }

        Workspace.Reset();
    }

    /// <summary>
    /// Records that the JSON document has been edited. Call it after an edit if a later edit in the same command could run out of memory, so that the partial
    /// change is still reported to the command engine.
    /// </summary>
    public void Edited() => Workspace.HasEdited = true;

    /// <summary>Writes an error reply and returns false.</summary>
    public bool Fail(string error)
    {
        Reply.Error(error);
        return false;
    }

    /// <summary>Returns the JSON path at an argument index, or the root path "." if the request has no such argument.</summary>
    public ReadOnlySpan<byte> PathAt(int index) => index < Context.Args.Count ? Context.Args[index] : "."u8;

    /// <summary>Looks up the key at the given argument index for reading. A missing key is allowed; a key that is not a JSON document is an error.</summary>
    public bool TryRead(int index, out KeyValueEntry entry) => IsDocumentOrMissing(entry = Context.LookupRead(Context.Args[index]));

    /// <summary>Looks up the key at the given argument index for writing. A missing key is allowed; a key that is not a JSON document is an error.</summary>
    public bool TryWrite(int index, out KeyValueEntry entry) => IsDocumentOrMissing(entry = Context.LookupWrite(Context.Args[index]));

    public bool TryParsePath(ReadOnlySpan<byte> text) => Path.TryParse(text) || Fail(Path.DescribeError(text));

    public bool TryParseValue(int index, out JsonValue value, FloatPrecision precision = FloatPrecision.AsWritten) =>
        Parser.TryParse(Context.Args[index], out value, out string? error, precision,
            keepsAllDigits: precision != FloatPrecision.AsWritten && !JsonNumberRules.AreOfRedis88(Context)) || Fail(error);

    public bool TryReadInteger(int index, out long value) => DecimalNumber.TryParse(Context.Args[index], out value) || Fail(JsonErrors.NotAnInteger);

    /// <summary>Selects an entry's JSON document for the following path evaluations.</summary>
    public void UseDocument(KeyValueEntry entry)
    {
        JsonValue document = Context.Database.ReadJson(entry);
        if (Workspace.HasDocument)
        {
            Workspace.Evaluator.Continue(document);
        }
        else
        {
            Workspace.HasDocument = true;
            Workspace.Evaluator.Begin(document, isLimited: !Context.IsReplicated);
        }
    }

    /// <summary>Evaluates the most recently parsed JSON path against the current document.</summary>
    public bool TrySelect(bool withLocations) => Workspace.Evaluator.TrySelect(Path, withLocations) || FailOnBudget();

    /// <summary>Parses a JSON path and evaluates it against the document stored in a key's entry.</summary>
    public bool TrySelect(KeyValueEntry entry, ReadOnlySpan<byte> path, bool withLocations = false)
    {
        UseDocument(entry);
        return TryParsePath(path) && TrySelect(withLocations);
    }

    /// <summary>Charges work done on a JSON path's matches to the path's work budget. If the budget is exceeded, writes the error and returns false.</summary>
    public bool TrySpend(long steps) => Workspace.Evaluator.TrySpend(steps) || FailOnBudget();

    /// <summary>Opens the JSON document at the first argument, which must exist, to edit the matches of a path.</summary>
    public bool TryOpen(ReadOnlySpan<byte> path, out JsonEditor editor)
    {
        editor = default;
        if (!TryWrite(1, out KeyValueEntry entry) || !(entry.Exists || Fail(JsonErrors.NoSuchKey)) || !TrySelect(entry, path, withLocations: true))
        {
            return false;
        }

        // With a legacy path the command fails instead. Clearing what does not exist loses nothing.
        if (Matches.Count == 0 && !Path.IsLegacy && !Context.IsWord(0, "JSON.CLEAR"u8))
        {
            NoteMissingPath();
        }

        editor = Context.Database.EditJson(entry);
        return true;
    }

    /// <summary>
    /// Called when a write finds nothing to change. A master propagates only writes that changed something, so its write is lost here. That happens if Redis
    /// has created the path (<c>json-auto-create-deep-paths</c>).
    /// </summary>
    public void NoteMissingPath(int keyIndex = 1)
    {
        if (Context.IsFromMaster)
        {
            Context.LostWrites.Report(
                $"The command {IncompatibleKey.Quote(Context.Args[0])} for {IncompatibleKey.Quote(Context.Args[keyIndex])} found nothing to change here");
        }
    }

    /// <summary>
    /// Counts the JSON path's matches that have the given type. If the path uses the legacy syntax (no leading <c>$</c>), having no such match is an error.
    /// </summary>
    public bool TryCount(JsonKind kind, string error, out int count)
    {
        count = 0;
        for (int i = 0; i < Matches.Count; i++)
        {
            count += Matches[i].Kind == kind ? 1 : 0;
        }

        return count > 0 || !Path.IsLegacy || Fail(error);
    }

    /// <summary>
    /// Whether a JSON value with nesting depth <paramref name="depth"/> stays within the nesting limit when it is stored <paramref name="level"/> levels deep
    /// in a document. If not, writes the error reply.
    /// </summary>
    public bool HasDepthFor(int level, int depth) => level + depth <= JsonLimits.DepthMax || Fail(JsonErrors.TooDeep);

    public bool HasRoomFor(JsonEditor editor, long textSize) => (editor.HasRoomFor(textSize) || Fail(JsonErrors.TooLarge)) && HasMemoryFor(textSize);

    /// <summary>
    /// Check the memory limit if the JSON path has several matches: a value copied to each of them can take far more memory than the request did.
    /// </summary>
    public bool HasMemoryFor(long textSize) => Matches.Count <= 1 || textSize <= 0 || LargeAllocationCheck.Allows(Context, textSize);

    /// <summary>Marks the JSON document at the first argument as changed at the matches of <see cref="Path"/>, and publishes its keyspace event.</summary>
    public void Changed(ReadOnlySpan<byte> name)
    {
        using (Context.Indexes.Updates.Within(Path))
        {
            Changed(name, index: 1);
        }
    }

    /// <summary>Marks the JSON document at the given key argument as changed anywhere, and publishes its keyspace event.</summary>
    public void Changed(ReadOnlySpan<byte> name, int index)
    {
        ReadOnlySpan<byte> key = Context.Args[index];
        Workspace.HasEdited = false;
        Context.SignalModified(key);
        Context.NotifyKeyspaceEvent(KeyspaceEvents.Module, name, key);
    }

    /// <summary>Returns a buffer with one result per path match, all initially <see cref="NoResult"/>.</summary>
    public Span<long> NewResults() => Workspace.Numbers(Matches.Count, NoResult);

    /// <summary>Replies with one result per JSON path match, or with only the last result if the path uses the legacy syntax.</summary>
    public void ReplyWith(ReadOnlySpan<long> results)
    {
        if (Path.IsLegacy)
        {
            Reply.Integer(results[results.LastIndexOfAnyExcept(NoResult)]);
            return;
        }

        Reply.Array(results.Length);
        foreach (long result in results)
        {
            if (result == NoResult)
            {
                Reply.NullBulk();
            }
            else
            {
                Reply.Integer(result);
            }
        }
    }

    private bool FailOnBudget() => Fail(JsonErrors.Of(Workspace.Evaluator.Failure));

    private bool IsDocumentOrMissing(KeyValueEntry entry) => !entry.Exists || entry.Type == ModuleTypes.Json || Fail(JsonErrors.WrongKeyType);
}
