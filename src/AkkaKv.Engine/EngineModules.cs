namespace AkkaKv.Engine;

/// <summary>The modules that are registered with an engine.</summary>
internal sealed class EngineModules
{
    /// <summary>The modules, in the order in which they were registered.</summary>
    public EngineModule[] All { get; private set; } = [];

    /// <summary>The modules' memory outside the store, in bytes.</summary>
    public long Bytes
    {
        get
        {
            long bytes = 0;
            foreach (EngineModule module in All)
            {
                bytes += module.ManagedBytes;
            }

            return bytes;
        }
    }

    /// <summary>The registered module of a type.</summary>
    public T Get<T>()
        where T : EngineModule => (T)Array.Find(All, static module => module is T)!;

    public void Add(EngineModule module) => All = [.. All, module];
}
