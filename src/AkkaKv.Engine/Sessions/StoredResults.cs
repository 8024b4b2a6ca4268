using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Sessions;

/// <summary>The routers' registrations and the results of their requests. Only records change them, so they always match the keys.</summary>
internal sealed class StoredResults
{
    /// <summary>The memory of a registration, or of a link's entry without its replies.</summary>
    private const int EntryBytes = 128;

    private readonly Dictionary<long, RouterRegistration> _registrations = [];

    /// <summary>The memory of all results in bytes, including replies that are in no record yet.</summary>
    public long Bytes { get; set; }

    public Dictionary<long, RouterRegistration>.ValueCollection Registrations => _registrations.Values;

    public RouterRegistration? Find(long id) => _registrations.GetValueOrDefault(id);

    public void Register(long id, long generation) => Bytes += _registrations.TryAdd(id, new RouterRegistration(id, generation)) ? EntryBytes : 0;

    public void Unregister(long id)
    {
        if (!_registrations.Remove(id, out RouterRegistration? registration))
        {
            return;
        }

        foreach (ReplyLog log in registration.Links.Values)
        {
            log.Clear();
        }

        Bytes -= EntryBytes * (1L + registration.Links.Count);
        registration.IsRemoved = true;
    }

    /// <summary>Releases and adds the results of a link. Returns false if the record is damaged.</summary>
    public bool TryApply(in LinkResultsRecord record)
    {
        int count = RecordedReplies.Count(record.Replies);
        if (count < 0 || Find(record.Registration) is not { Links: var links })
        {
            return count >= 0;
        }

        if (!links.TryGetValue(record.Link, out ReplyLog? log))
        {
            links[record.Link] = log = new ReplyLog(this);
            Bytes += EntryBytes;
        }

        log.DropThrough(record.Released);
        if (count > 0)
        {
            log.Add(record.First, count, record.Replies);
        }
        else if (log.Count == 0)
        {
            log.Clear();
            links.Remove(record.Link);
            Bytes -= EntryBytes;
        }

        return true;
    }

    /// <summary>The records that rebuild all of this.</summary>
    public List<StreamRecord> GetRecords()
    {
        List<StreamRecord> records = [];
        foreach (RouterRegistration registration in Registrations)
        {
            records.Add(new() { RouterRegistered = new() { Registration = registration.Id, Generation = registration.Generation } });
            foreach ((long link, ReplyLog log) in registration.Links)
            {
                records.Add(new LinkResultsRecord(registration.Id, link, released: 0, log.First, log.Bytes).ToRecord());
            }
        }

        return records;
    }

    public void Clear() => Array.ForEach([.. _registrations.Keys], Unregister);
}
