using AkkaKv.Engine.Observers;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Json;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>Gives change feeds the text of JSON documents.</summary>
internal sealed class FedJsonReader : IFedModuleValues
{
    private JsonWriter Writer => field ??= new JsonWriter();

    public long Read(Database database, KeyValueEntry entry, int bytesMax, FeedWords words)
    {
        if (entry.Type != ModuleTypes.Json)
        {
            return FedValueReader.Unreadable;
        }

        try
        {
            Writer.LengthLimit = bytesMax;
            Writer.Write(database.ReadJson(entry));
            return Writer.IsTooLong ? bytesMax + 1 : new FedValueReader(words, bytesMax).ReadText(Writer.Written);
        }
        finally
        {
            Writer.Reset();
        }
    }
}
