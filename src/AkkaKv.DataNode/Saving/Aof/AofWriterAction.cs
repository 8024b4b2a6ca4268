using AkkaKv.Persistence.Aof;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>An action that the AOF writer performs once the stream is fsynced up to an offset.</summary>
/// <param name="Offset">The stream offset that must be fsynced before the action is performed.</param>
internal abstract record AofWriterAction(long Offset)
{
    /// <summary>Performs the action on the AOF writer's thread. Returns the append-only file for further commands, or null if writing ends.</summary>
    public abstract IAofFile? Perform(IAofFile file);

    /// <summary>Tells the AOF writer to write all further commands to a new append-only file.</summary>
    /// <param name="Offset">The stream offset at which the new file begins.</param>
    /// <param name="Open">Creates the new append-only file. If this function throws an I/O error, the old file stays in use.</param>
    /// <param name="Done">Called on the AOF writer's thread after the attempt to switch to the new file, with an error message, or null on success.</param>
    internal sealed record SwitchAofFile(long Offset, Func<IAofFile> Open, Action<string?> Done) : AofWriterAction(Offset)
    {
        public override IAofFile Perform(IAofFile file)
        {
            try
            {
                var next = Open();
                Done(null);
                return next;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Done(e.Message);
                return file;
            }
        }
    }

    /// <summary>Calls back once the stream is fsynced up to an offset.</summary>
    /// <param name="Offset">The stream offset that must be fsynced before the callback runs.</param>
    /// <param name="Done">Called on the writer's thread once the offset is fsynced.</param>
    internal sealed record NotifyWhenFsynced(long Offset, Action Done) : AofWriterAction(Offset)
    {
        public override IAofFile Perform(IAofFile file)
        {
            Done();
            return file;
        }
    }

    /// <summary>Ends the stream of commands and closes the append-only file.</summary>
    /// <param name="Offset">The stream offset up to which commands are fsynced before the append-only file is closed.</param>
    internal sealed record CloseAofFile(long Offset) : AofWriterAction(Offset)
    {
        public override IAofFile? Perform(IAofFile file) => null;
    }
}
