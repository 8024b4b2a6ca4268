using AkkaKv.Persistence.Aof;

namespace AkkaKv.Node.Saving.Aof;

/// <summary>Something to be done by the writer when the disk has the stream up to an offset.</summary>
/// <param name="Offset">The offset.</param>
internal abstract record AofOrder(long Offset)
{
    /// <summary>Does it, on the writer's thread. Returns the file in which the stream goes on, or null if it does not.</summary>
    public abstract IAofFile? Perform(IAofFile file);

    /// <summary>The stream goes on in another file.</summary>
    /// <param name="Offset">From here on.</param>
    /// <param name="Open">Makes the file; may throw what files throw, and the old file goes on.</param>
    /// <param name="Done">Called on the writer's thread with what went wrong, or null.</param>
    internal sealed record Switch(long Offset, Func<IAofFile> Open, Action<string?> Done) : AofOrder(Offset)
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

    /// <summary>Somebody learns that the disk has the stream up to an offset.</summary>
    /// <param name="Offset">The offset.</param>
    /// <param name="Done">Called on the writer's thread.</param>
    internal sealed record Report(long Offset, Action Done) : AofOrder(Offset)
    {
        public override IAofFile Perform(IAofFile file)
        {
            Done();
            return file;
        }
    }

    /// <summary>The stream ends.</summary>
    /// <param name="Offset">Here.</param>
    internal sealed record End(long Offset) : AofOrder(Offset)
    {
        public override IAofFile? Perform(IAofFile file) => null;
    }
}
