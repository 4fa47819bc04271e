"""The scheduled job."""
import outside
from database import query

outside.update_defects('report')
query('select count(*) from orders')
outside.post('/reports')
